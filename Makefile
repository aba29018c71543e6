# Each target installs or builds its requirements first.

# All clones compile in this directory, so the dependencies are compiled once. It can be deleted at any time.
export SWARMLAB_BUILD_CACHE ?= $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/swarmlab/build
# All stores and clones of this repository share images.
export MACHINE_CACHE_PATH ?= $(HOME)/.docker/machine/cache
export SWARMLAB_STARTED := $(shell date +%s)
PREFIX ?= /usr/local

# Test environments need root, while everything is built as the user. This asks for the password before the build. PPID is make.
ASK_FOR_SUDO = scripts/as-root --ask $$PPID
BUILD_TESTS = scripts/setup --tests && scripts/build/all --tests

# No target is a file.
.PHONY: $(shell sed -n 's/^\([a-z-]*\):.*/\1/p' $(MAKEFILE_LIST))

help: ## list these targets
	@sed -n 's/^\([a-z-]*\):.*## /\1	/p' $(MAKEFILE_LIST) | awk -F '	' '{ printf "%-13s%s\n", $$1, $$2 }'

# --- Programs ---

lab: setup ## build everything, and run the first tutorial on three machines
	@scripts/with-libvirt --ask $$PPID
	@scripts/build/all --images
	@scripts/build/tutorial

setup: ## install the Debian packages that the programs need
	@scripts/setup

build: setup ## build the programs in bin/
	@scripts/build/all

images: setup ## build the programs, and the missing guest and container images
	@scripts/build/all --images

# It builds nothing, because it runs as root.
install: ## install what `make images` built: PREFIX=/usr/local, DESTDIR=DIR
	@cmp -s bin/swarm images/containers/swarm/root/bin/swarm \
		|| { echo 'install: the programs or their images are not built: run "make images" first' >&2; exit 1; }
	scripts/build/install-files "$(DESTDIR)$(PREFIX)"
	test -e "$(DESTDIR)$(PREFIX)/bin/docker-machine" || ln -s machine "$(DESTDIR)$(PREFIX)/bin/docker-machine"

uninstall: ## remove the files of `make install`
	scripts/build/uninstall-files "$(DESTDIR)$(PREFIX)"

package: ## build deb, rpm and tar packages in .build-packages
	@scripts/setup --package
	@scripts/build/all --images
	scripts/package

image: package ## build the container image in .build-packages
	scripts/build/container-image .build-packages

clean: ## delete this clone's build output, but not the shared caches
	rm -rf .build .build-previous bin

# --- Tests, which Tests/tiers.toml describes ---

# Only the command line sets these: an environment variable would narrow `make test`.
TIER =
FILTER =
LIST =
RECORD =
AGAIN =
NAME =

SOFTWARE = $(abspath $(SWARMLAB_BUILD_CACHE))/software
PROGRAMS = $(abspath .build)/programs
# ORCHESTRATORS=engine verifies the tier swarm itself against Docker's Swarm mode.
WITH_TOOLS = env ORCHESTRATORS='$(or $(ORCHESTRATORS),swarmd)' \
	SWARMLAB_PROGRAMS=$(PROGRAMS) SWARMLAB_SWARMD=$(PROGRAMS)/swarmd SWARM=$(PROGRAMS)/swarm PACKAGES=$(abspath .build/packages) \
	CLIENTS=$(abspath .build/client-tools/bin) RUNNERS=$(abspath .build/runner-tools/bin) ANSIBLE=$(abspath .build/system-tools/bin) \
	SOFTWARE=$(SOFTWARE) SYSTEMS=$(abspath $(SWARMLAB_BUILD_CACHE))/systems
# The filter as it was typed, quoted for the shell.
TYPED_FILTER = '$(subst ','\'',$(value FILTER))'
RUN_TESTS = $(WITH_TOOLS) scripts/test/run --tier='$(TIER)' --filter=$(TYPED_FILTER) --seed='$(SEED)' \
	$(if $(LIST),--list) $(if $(RECORD),--record)
PREPARE_TESTS = $(ASK_FOR_SUDO) && $(BUILD_TESTS) --images

test-unit: ## run the unit tests, without machines or root: FILTER=REGEX
	@$(BUILD_TESTS)
	@$(RUN_TESTS) --tier=unit

test: ## run lint and the fixed tests: TIER=NAME, FILTER=REGEX, LIST=1
	@$(PREPARE_TESTS)
	@$(RUN_TESTS)

test-oldest: ## run the other tests whose last pass is oldest: MINUTES=20
	@$(PREPARE_TESTS)
	@$(RUN_TESTS) --minutes='$(or $(MINUTES),20)'

test-all: ## run all but the long tests, and resume after an interruption
	@$(PREPARE_TESTS)
	@$(RUN_TESTS) --all $(if $(AGAIN),--again)

test-long: ## run the nightly tests and searches: LIST=1 names them
	@$(PREPARE_TESTS)
	@$(RUN_TESTS) --long

test-host: package ## test the packages on emulated hosts: COMPUTERS=ufw
	scripts/as-root scripts/test/computers .build-packages $(COMPUTERS)

search: ## run a randomized search: NAME=recovery MINUTES=10
	@$(if $(NAME),$(PREPARE_TESTS))
	@$(WITH_TOOLS) scripts/test/search $(NAME)

bench: ## run a benchmark: NAME=machine RUNS=1
	@$(if $(NAME),$(PREPARE_TESTS))
	@$(WITH_TOOLS) scripts/bench/run $(NAME)

figures: ## measure docs/reference/figures.md again, on an idle host
	@$(PREPARE_TESTS)
	@$(WITH_TOOLS) scripts/bench/run figures

# --- Sources ---

lint: ## check format, types, comments and generated files
	@$(BUILD_TESTS)
	scripts/lint/sources
	scripts/lint/generated bin

# swift format opens all files at once.
format: ## format the Swift sources
	ulimit -Sn "$$(ulimit -Hn)"; swift format --in-place --recursive --parallel Package.swift Sources Tests Benchmarks

reference: build ## write docs/reference/commands.md from the programs' help
	scripts/generate/reference bin >docs/reference/commands.md
