# Each target installs or builds its requirements first.

# All clones compile in this folder, so the dependencies are compiled once. It can be deleted at any time.
export SWARMLAB_BUILD_CACHE ?= $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/swarmlab/build
COMPILE = scripts/build/compile

# Debug builds, for tests.
CONFIGURATION ?= debug
SCRATCH ?= .build
# DEBUG_INFO=dwarf builds for a debugger.
DEBUG_INFO ?= none
# The files of a module are compiled in batches, and each batch loads all imports. Other modules use the other half of the processors.
BATCHES := $(shell echo $$((($$(nproc) + 1) / 2)))
# lld links twice as fast as the default linker. Without exported symbols it drops unused code. Packed relocations need glibc 2.36.
LINK_FLAGS = -Xswiftc -use-ld=lld -Xlinker --no-export-dynamic -Xlinker -z -Xlinker pack-relative-relocs
# Without the index for editors, which they build themselves.
SWIFT_FLAGS = --disable-index-store -debug-info-format $(DEBUG_INFO) -Xswiftc -driver-batch-count -Xswiftc $(BATCHES) $(LINK_FLAGS)
# Optimized builds, for use.
RELEASE ?= $(or $(SWARMD_SCRATCH),.build-release)
PROGRAMS = swarmd swarm machine lab
# All stores and clones of this repository share images.
export MACHINE_CACHE_PATH ?= $(HOME)/.docker/machine/cache
# Swift Testing starts all tests at once by default, and then tests with timeouts fail on a busy host.
export SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH = 8

# Test environments need root. Everything is built as the user.
AS_ROOT = scripts/as-root

# No target is a file.
.PHONY: $(shell sed -n 's/^\([a-z][a-z -]*\):.*/\1/p' $(MAKEFILE_LIST))

help:
	@sed -n 's/^\([a-z-]*\):.*## /\1	/p' $(MAKEFILE_LIST) | awk -F '	' '{ printf "%-14s%s\n", $$1, $$2 }'
	@printf '\n%s\n' 'TIER=node runs one tier, and FILTER=REGEX the tests whose names match.'
	@echo 'See CONTRIBUTING.md for tests and benchmarks.'

setup: ## install the Debian packages that the programs need
	@scripts/setup

setup-package:
	@scripts/setup --package

setup-tests:
	@scripts/setup --tests

# These ask for the password before the build, if it will be needed afterwards. PPID is make.
sudo:
	@$(AS_ROOT) --ask $$PPID

libvirt: setup
	@scripts/with-libvirt --ask $$PPID

# The programs are linked statically, because machines and users have no Swift libraries, and optimized for size, which saves memory in
# every machine.
ARCHIVES = $(abspath $(SWARMLAB_BUILD_CACHE))/archives
RELEASE_FLAGS = --static-swift-stdlib --disable-index-store -debug-info-format none -Xswiftc -Osize -Xcc -Os -Xswiftc -L$(ARCHIVES) \
	-Xlinker -s -Xlinker --icf=safe $(LINK_FLAGS)
COMPILE_RELEASE = $(COMPILE) --configuration release --flags='$(RELEASE_FLAGS)'

archives: setup
	@mkdir -p $(ARCHIVES)
	@ln -sfn "$$(clang -print-file-name=libstdc++.a)" $(ARCHIVES)/libstdc++.a

build: archives page ## build the programs in bin/
	@SWARMLAB_PROGRAMS_ONLY=1 $(COMPILE_RELEASE) $(RELEASE)/release $(PROGRAMS)
	@$(call LINK_PROGRAMS,$(RELEASE)/release)

# The folder `page` exists, but only the script knows whether it is complete.
page: setup
	@scripts/build/page-terminal

LINK_PROGRAMS = mkdir -p bin && ln -sfn machine bin/docker-machine \
	&& for program in $(PROGRAMS); do ln -sfn "$$(realpath $(1))/$$program" bin/$$program; done

swarmd: build

# The program `swarm` is part of a recipe, so a new one makes the container images out of date.
images: build ## build missing guest and container images
	@install -D bin/swarm images/containers/swarm/root/bin/swarm
	bin/machine image build

lab: libvirt images ## run the first tutorial on three machines
	scripts/with-libvirt bin/lab run labs/tutorial-3-nodes.yaml

# Every lab on virtual machines, one on a busy host, and the optimized packages on all emulated computers.
labs: sudo images
	$(AS_ROOT) scripts/test/labs
	$(AS_ROOT) scripts/test/labs --busy tutorial-3-nodes
	$(MAKE) test-host

package: setup-package images ## build deb, rpm and tar packages in .build-packages
	scripts/package

image: package ## build the container image in .build-packages
	scripts/build/container-image .build-packages

PREFIX ?= /usr/local

# It builds nothing, because it runs as root. The tests link their debug programs into bin, and put one into the recipe of an image.
install: ## install what `make images` has built: PREFIX=/usr/local
	@[ "$$(realpath -m bin/lab)" = "$$(realpath -m $(RELEASE)/release/lab)" ] && cmp -s bin/swarm images/containers/swarm/root/bin/swarm \
		|| { echo 'install: the last build was not the optimized one: run "make images" first' >&2; exit 1; }
	scripts/build/install-files "$(DESTDIR)$(PREFIX)"
	test -e "$(DESTDIR)$(PREFIX)/bin/docker-machine" || ln -s machine "$(DESTDIR)$(PREFIX)/bin/docker-machine"

uninstall: ## remove the files of `make install`
	scripts/build/uninstall-files "$(DESTDIR)$(PREFIX)"

# --- Tests. Tests/tiers.toml describes them. ---

# Only from the command line: a variable of the environment would narrow `make test`.
TIER =
FILTER =
LIST =
RECORD =
AGAIN =
# The minutes of `make test`.
BUDGET =
SEED ?=
# The orchestrators of the tier node. ORCHESTRATORS=engine verifies the tests themselves against Docker's Swarm mode.
export ORCHESTRATORS ?= swarmd

BUILT = $(abspath $(SCRATCH))/$(CONFIGURATION)
# Tests install debug builds in machines, images and packages, so that CI compiles everything only once.
TESTED = $(abspath $(SCRATCH))/for-machines
PACKAGES = $(abspath $(SCRATCH))/packages
OPTIMIZED = $(abspath $(SCRATCH))/optimized
SOFTWARE = $(abspath $(SWARMLAB_BUILD_CACHE))/software
SYSTEMS = $(abspath $(SWARMLAB_BUILD_CACHE))/systems
WITH_TESTED = env SWARMLAB_SWARMD=$(TESTED)/swarmd SWARM=$(TESTED)/swarm PACKAGES=$(PACKAGES) OPTIMIZED=$(OPTIMIZED) \
	CLIENTS=$(abspath .build/client-tools/bin) RUNNERS=$(abspath .build/runner-tools/bin) SOFTWARE=$(SOFTWARE) \
	SYSTEMS=$(SYSTEMS) ANSIBLE=$(abspath .build/system-tools/bin)
# The filter as it was typed, for a shell.
TYPED_FILTER = '$(subst ','\'',$(value FILTER))'
RUN_TESTS = $(WITH_TESTED) SWARMLAB_PROGRAMS=$(BUILT) scripts/test/run --tier='$(TIER)' --filter=$(TYPED_FILTER) --minutes='$(BUDGET)' \
	--seed='$(SEED)' $(if $(LIST),--list) $(if $(RECORD),--record)

test-unit: test-compile ## run the unit tests, which need neither machines nor root
	@$(RUN_TESTS) --tier=unit

test: sudo test-compile ## run what CI runs: a fixed set, then the oldest others: 20 min
	@$(RUN_TESTS)

test-all: sudo test-compile ## run every test, and continue after an interruption
	@$(RUN_TESTS) --all $(if $(AGAIN),--again)

test-long: sudo test-compile ## run the searches and the nightly tests; LIST=1 names them
	@$(RUN_TESTS) --long

# The following targets prepare what tiers need.
test-compile: setup-tests
	@$(COMPILE) --configuration $(CONFIGURATION) --flags='$(SWIFT_FLAGS)' --choose=--build-tests $(BUILT) $(PROGRAMS) swarmlabPackageTests.xctest

test-build: sudo test-compile page
	@$(call LINK_PROGRAMS,$(BUILT))
	@mkdir -p $(TESTED)
	@cd $(BUILT) && for program in swarmd swarm; do \
		test $(TESTED)/$$program -nt $$program || strip --remove-section=.swift_ast -o $(TESTED)/$$program $$program || exit 1; done
	@install -D -C $(TESTED)/swarm images/containers/swarm/root/bin/swarm
	bin/machine image build

# On an emulated processor, the debug swarmd is too slow for a swarm of several machines.
test-optimized: test-build archives
	@SWARMLAB_PROGRAMS_ONLY=1 $(COMPILE_RELEASE) --choose='--product swarmd' $(OPTIMIZED) swarmd

# The test environment has no internet.
test-newer-engine: test-build
	bin/machine image engine 28 >/dev/null

test-packages: test-build
	scripts/package $(PACKAGES)

test-container-image: test-packages
	scripts/build/container-image $(PACKAGES)

test-optimized-packages: test-optimized
	PACKAGED_SWARMD=$(OPTIMIZED)/swarmd scripts/package $(OPTIMIZED)/packages

test-workflow-tools:
	@scripts/build/conda-tools workflow-tools actionlint

test-client-tools: test-build
	@scripts/build/conda-tools client-tools docker-cli=29.5.2 docker-compose=5.5.1 traefik=3.7.1 prometheus=2.34.0 ansible=13.4.0 docker-py

test-runner-tools: test-build
	@scripts/build/conda-tools runner-tools go-nocgo=1.26 nodejs=26 molecule=25.12.0

test-software-images: test-build
	$(AS_ROOT) Tests/Software/images/build $(SOFTWARE)

test-ansible:
	@scripts/build/conda-tools system-tools ansible-core=2.19 python=3.13

test-system-images: test-build test-ansible
	$(AS_ROOT) Tests/Systems/images/build $(SYSTEMS)

# Before the first release, the last published state whose swarms have an older version.
PREVIOUS ?= $(or $(shell git describe --tags --abbrev=0 HEAD^ 2>/dev/null),06bdfc3c)

test-previous: test-build archives
	scripts/build/previous-release $(PREVIOUS) '$(SWIFT_FLAGS)' '$(RELEASE_FLAGS)'
	@[ -e .build-previous/bin/.light ] || $(MAKE) --no-print-directory test-optimized

# --- Searches, which take as long as they are told to. ---

SEEDS ?=
MINUTES ?= 10
NEW_SEED = $(or $(SEED),$(shell shuf -i 1-999999 -n 1))

robustness: export SWARMLAB_MINUTES = $(MINUTES)
robustness: test-build
	$(WITH_TESTED) SWARMLAB_SEED=$(NEW_SEED) $(AS_ROOT) scripts/environments/nodes-bed $(BUILT)/swarmlabPackageTests.xctest \
		--testing-library swift-testing --filter 'EndToEndTests\.NodesRobustness'

simulate: test-compile
	SWARMLAB_SEEDS=$(SEEDS) SWARMLAB_SEED=$(SEED) nice $(BUILT)/swarmlabPackageTests.xctest --testing-library swift-testing --filter SimulationTests

# CONTROL=1 compares Docker with itself.
CONTROL =

differences: test-build
	$(WITH_TESTED) $(AS_ROOT) scripts/test/differences --minutes $(MINUTES) $(if $(CONTROL),--control) \
		$(if $(SCRIPT),--script $(SCRIPT)) $(SEEDS)

differences-vm: test-build
	$(WITH_TESTED) $(AS_ROOT) scripts/test/differences --machines --shrink 0 --minutes $(MINUTES) $(SEEDS)

# Lets labs live with drawn failures, for MINUTES from SEED on.
test-robustness: test-build
	$(AS_ROOT) $(WITH_TESTED) PATH="$(abspath bin):$$PATH" PYTHONPATH=$(abspath Tests/Support) scripts/environments/in-testbed \
		$(abspath Tests/Robustness/find_losses.py) --minutes $(MINUTES) $(if $(SEED),--seed $(SEED))

# The optimized packages on emulated computers. COMPUTERS has names of files in Tests/Computers.
test-host: sudo package
	$(AS_ROOT) scripts/test/computers .build-packages $(COMPUTERS)

# --- Benchmarks. ---

# Writes docs/reference/figures.md, and the ratios in the README. It needs an idle host.
figures: sudo setup-tests images test-ansible
	scripts/setup --peers
	$(AS_ROOT) Tests/Systems/images/build $(SYSTEMS)
	$(AS_ROOT) env PATH="$(abspath .build/system-tools/bin):$$PATH" scripts/bench/figures $(SYSTEMS)/ubuntu.qcow2

# The number of runs, for the benchmarks that repeat their whole measurement. RUNS=1 shows soonest whether one still works.
RUNS =
RUNS_OPTION = $(if $(RUNS),--runs $(RUNS))
$(if $(RUNS),$(if $(shell echo '$(RUNS)' | grep -x '[1-9][0-9]*'),,$(error RUNS must be a number from 1, not "$(RUNS)")))

# Measures machines and checkpoints.
bench-machine: sudo setup-tests images
	$(AS_ROOT) scripts/bench/machine $(RUNS)

# Measures machines with other engines, provisioning, disks, networks and folders.
bench-servers: sudo setup-tests images
	$(AS_ROOT) scripts/bench/servers $(RUNS)

# Compares the two ways in which light machines are reset.
bench-reset: sudo setup-tests images
	$(AS_ROOT) Tests/Software/images/build $(SOFTWARE) postgres app
	$(AS_ROOT) env PATH="$(abspath bin):$$PATH" scripts/environments/in-testbed scripts/bench/reset $(RUNS_OPTION) $(SOFTWARE)

# Measures lab try --survive, and the way from a changed line to its result.
bench-trials: sudo setup-tests images
	$(AS_ROOT) Tests/Software/images/build $(SOFTWARE) postgres redis nginx helpdesk
	$(AS_ROOT) scripts/bench/trials $(SOFTWARE)

# Compares starts, checkpoints and rewinds of cloud images with Vagrant. IMAGE replaces the tests' image like Ubuntu.
bench-peers: sudo setup-tests images test-ansible
	scripts/setup --peers
	$(if $(IMAGE),,$(AS_ROOT) Tests/Systems/images/build $(SYSTEMS))
	$(AS_ROOT) env PATH="$(abspath bin):$(abspath .build/system-tools/bin):$$PATH" \
		scripts/environments/in-testbed scripts/bench/peers $(RUNS_OPTION) $(or $(IMAGE),$(SYSTEMS)/ubuntu.qcow2)

# Compares a lab with Docker's Swarm mode, by step and program.
bench-lab: sudo setup-tests images
	$(AS_ROOT) scripts/bench/lab $(RUNS_OPTION)

# Measures lab try, lab load, and a fresh swarm for each test.
bench-testing: sudo setup-tests images
	$(AS_ROOT) scripts/bench/testing

# Measures a class of 12 students.
bench-class: sudo setup-tests images
	$(AS_ROOT) scripts/bench/class

# Compares cluster operations with Docker's Swarm mode.
bench-swarm: sudo setup-tests images
	$(AS_ROOT) scripts/environments/nodes-bed scripts/bench/swarm $(RUNS_OPTION)

# Compares services with Docker's Swarm mode.
bench-services: sudo setup-tests images
	$(AS_ROOT) scripts/environments/nodes-bed scripts/bench/services $(RUNS_OPTION)

# Compares published ports and virtual addresses with Docker's Swarm mode.
bench-mesh: sudo setup-tests images
	$(AS_ROOT) scripts/environments/in-testbed scripts/bench/mesh --machines --runs $(or $(RUNS),3)
	$(AS_ROOT) scripts/environments/nodes-bed scripts/bench/mesh --runs $(or $(RUNS),3) swarmd

# Compares classic Swarm with a single engine.
bench-classic: sudo setup-tests images
	SWARM=bin/swarm $(AS_ROOT) scripts/environments/nodes-bed scripts/bench/classic $(RUNS_OPTION)

# Measures the scheduler.
bench-scheduler:
	$(COMPILE) --configuration release --choose='--product bench-scheduler' $(RELEASE)/bench bench-scheduler
	$(RELEASE)/bench/bench-scheduler

# Measures a swarm of 1,000 simulated nodes.
bench-scale: sudo setup-tests images
	$(COMPILE_RELEASE) --choose='--product simulated-nodes' $(RELEASE)/release simulated-nodes
	PATH="$(abspath $(RELEASE))/release:$$PATH" $(AS_ROOT) scripts/environments/nodes-bed scripts/bench/scale

# Creates and removes 1,000 large configs on a manager with little memory.
bench-store: sudo setup-tests images
	$(AS_ROOT) scripts/environments/nodes-bed scripts/bench/store

TASKS =

# Measures what remains after many tasks, 10,000 or TASKS.
bench-leaks: sudo setup-tests images
	$(AS_ROOT) scripts/environments/nodes-bed scripts/bench/leaks $(TASKS)

# --- Sources. ---

# swift format opens all files at once, and logins allow 1024 until a program asks for more.
MANY_FILES = ulimit -Sn "$$(ulimit -Hn)";

format: ## format the sources
	$(MANY_FILES) swift format --in-place --recursive --parallel Package.swift Sources Tests Benchmarks

reference: test-compile ## write docs/reference/commands.md from the help of the programs
	scripts/generate/reference $(BUILT) >docs/reference/commands.md

lint: lint-sources lint-generated ## check format, types, comments and generated files

lint-generated: test-compile
	scripts/lint/generated $(BUILT)

lint-sources: setup-tests page
	$(MANY_FILES) swift format lint --strict --recursive --parallel Package.swift Sources Tests Benchmarks
	scripts/lint/imports
	scripts/lint/layers
	scripts/lint/language
	scripts/lint/scripts

clean: ## delete this clone's build output, but not the shared caches
	rm -rf $(SCRATCH) $(RELEASE) .build-previous bin
