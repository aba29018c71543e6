# Each target installs or builds its requirements first.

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
SWIFT_FLAGS = --configuration $(CONFIGURATION) --scratch-path $(SCRATCH) --disable-index-store -debug-info-format $(DEBUG_INFO) \
	-Xswiftc -driver-batch-count -Xswiftc $(BATCHES) $(LINK_FLAGS)
# Optimized builds, for use.
RELEASE ?= $(or $(SWARMD_SCRATCH),.build-release)
PROGRAMS = swarmd swarm machine lab
# All stores and clones of this repository share images.
export MACHINE_CACHE_PATH ?= $(HOME)/.docker/machine/cache
# Swift Testing starts all tests at once by default, and then tests with timeouts fail on a busy host.
export SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH = 8

# Test environments need root. Everything is built as the user.
AS_ROOT = scripts/as-root

.PHONY: help setup setup-package setup-tests sudo libvirt build images lab labs package install test test-all test-compile test-build test-unit test-component test-bed test-vm test-node test-node-faults test-node-services test-node-swarm test-packages test-package test-computer-disk test-computer test-page test-course test-network test-servers test-servers-long test-survival test-survival-long test-pytest test-hosts test-host test-upgrade test-lab test-lab-faults robustness differences differences-vm test-differences test-clients bench-machine bench-servers bench-lab bench-testing bench-class bench-swarm bench-services bench-mesh bench-classic bench-scheduler bench-scale bench-store bench-leaks simulate format reference lint lint-sources lint-generated clean

help: ## list the targets
	@sed -n 's/^\([a-z-]*\):.*## /\1	/p' $(MAKEFILE_LIST) | column -t -s '	'

setup: ## install the Debian packages for building and using the programs
	@scripts/setup

setup-package:
	@scripts/setup --package

setup-tests: ## install those for tests, linters and benchmarks, too
	@scripts/setup --tests

# These ask for the password before the build, if it will be needed afterwards. PPID is make.
sudo:
	@$(AS_ROOT) --ask $$PPID

libvirt: setup
	@scripts/with-libvirt --ask $$PPID

# The programs are linked statically, because machines and users have no Swift libraries, and optimized for size, which saves memory in
# every machine.
RELEASE_FLAGS = -Xswiftc -Osize -Xcc -Os -Xswiftc -L$(abspath $(RELEASE))/archives -Xlinker -s -Xlinker --icf=safe $(LINK_FLAGS)
BUILD_RELEASE = swift build --configuration release --static-swift-stdlib --scratch-path $(RELEASE) $(RELEASE_FLAGS)

build: setup page ## build the programs in bin/
	@mkdir -p $(RELEASE)/archives
	@ln -sfn "$$(clang -print-file-name=libstdc++.a)" $(RELEASE)/archives/libstdc++.a
	@for program in $(PROGRAMS); do echo "Building $$program" && $(BUILD_RELEASE) --product $$program || exit 1; done
	@$(call LINK_PROGRAMS,$(RELEASE)/release)

# The folder `page` exists, but only the script knows whether it is complete.
.PHONY: page
page: setup
	@scripts/build/page-terminal

LINK_PROGRAMS = mkdir -p bin && ln -sfn machine bin/docker-machine \
	&& for program in $(PROGRAMS); do ln -sfn "$$(realpath $(1))/$$program" bin/$$program; done

.PHONY: swarmd
swarmd: build

# The program `swarm` is part of a recipe, so a new one makes the container images out of date.
images: build ## build missing guest and container images
	@install -D bin/swarm images/containers/swarm/root/bin/swarm
	bin/machine image build

lab: libvirt images ## run the first tutorial on three machines
	scripts/with-libvirt bin/lab run labs/tutorial-3-nodes.yaml

labs: sudo images ## run every lab on virtual machines, one on a busy host, and the packages on a second computer
	$(AS_ROOT) scripts/test/labs
	$(AS_ROOT) scripts/test/labs --busy tutorial-3-nodes
	$(MAKE) test-host

package: setup-package images ## build the packages in .build-packages: deb, rpm and tar
	scripts/package

PREFIX ?= /usr/local

install: ## install the built programs and labs: PREFIX=/usr/local, DESTDIR=
	scripts/build/install-files "$(DESTDIR)$(PREFIX)"
	test -e "$(DESTDIR)$(PREFIX)/bin/docker-machine" || ln -s machine "$(DESTDIR)$(PREFIX)/bin/docker-machine"

# The stages of `make test` and `make test-all`, one after the other. In a stage, tiers joined by + run in turn, and such chains, joined
# by commas, at the same time: three of them keep two processors busy.
STAGE_COMPILE = lint-sources,test-compile
STAGE_BUILD = test-build+test-packages,lint-generated+test-unit
CHAIN_MACHINES = test-node-faults+test-lab+test-bed+test-differences+test-computer-disk
CHAIN_SWARMS = test-node-services+test-node-swarm+test-hosts+test-servers+test-network+test-survival
CHAIN_USERS = test-component+test-lab-faults+test-package+test-page+test-pytest
STAGE_CLUSTERS = $(CHAIN_MACHINES),$(CHAIN_SWARMS),$(CHAIN_USERS)
# An emulated computer needs both processors.
STAGE_COMPUTER = test-computer

test: export SHORT = 1
test-all: export SHORT =
test: ## run lint, the unit and component tests, and a choice of each tier with machines, as CI does
test-all: ## the same, with all tests of these tiers
test test-all: sudo setup-tests
	@scripts/test/tiers $(STAGE_COMPILE) $(STAGE_BUILD) $(STAGE_CLUSTERS) $(STAGE_COMPUTER)

# With SHORT=1, the tiers with machines run only these tests. CI has no time for more: a test that is added here replaces another.
SHORT_NODE_FAULTS = killed.leader survives.a.power.failure
SHORT_NODE_SERVICES = created,.scaled files.in.their.containers tasks.of.a.dead.node published.port.balances during.a.service.update \
	containers.can.join.networks
SHORT_NODE_SWARM = NodesInitTests NodesHabitTests NodesRobustnessTests requires.a.valid.token many.engines
SHORT_BED = flags.create.a.machine also.after.a.restart files.of.a.machine,.but engine.over.TLS
SHORT_LABS = tutorial-3-nodes swarm-mode
SHORT_PAGE = test_page.py
SHORT_PYTEST = test_web.py
SHORT_SURVIVAL = broken_release_that_looks_successful
SHORT_NETWORK = public_name_gives or firewall_is_named
SHORT_SERVERS = reads_and_writes
SHORT_HOSTS = goes_to_a_host or students_go_on

# With SHORT=1, the arguments that choose tests: of Swift by a module and patterns, of pytest by an expression.
CHOOSE_SWIFT = $(if $(SHORT),$(patsubst %,--filter '^$(1)\..*%',$(2)))
CHOOSE_PYTHON = $(if $(SHORT),-k '$(1)')

# Tests install debug builds in machines and images, so that CI compiles all packages only once.
TESTED = $(abspath $(SCRATCH))/for-machines
# Only one `swift test` can use the build folder at a time, but several tiers run at once.
TEST_BUNDLE = $(abspath scripts/test/bundle) $(abspath $(SCRATCH)/$(CONFIGURATION))/swarmlabPackageTests.xctest
RUN_TESTS = $(TEST_BUNDLE) --no-parallel

# SwiftPM plans the whole build again when a variable changes, such as FILTER.
WITHOUT_MAKE = env $(addprefix --unset=,MAKEFLAGS MAKELEVEL MAKEOVERRIDES MFLAGS FILTER SHORT TEST_RECORD)

# scripts/test/tiers sets COMPILED when this was done: even without changes, it takes a minute while other tiers wait for it.
test-compile: setup-tests
	$(if $(COMPILED),,$(WITHOUT_MAKE) swift build --build-tests $(SWIFT_FLAGS))

test-build: sudo test-compile page
	@$(call LINK_PROGRAMS,$(SCRATCH)/$(CONFIGURATION))
	@mkdir -p $(TESTED)
	@cd $(SCRATCH)/$(CONFIGURATION) && for program in swarmd swarm; do \
		test $(TESTED)/$$program -nt $$program || strip --remove-section=.swift_ast -o $(TESTED)/$$program $$program || exit 1; done
	@install -D -C $(TESTED)/swarm images/containers/swarm/root/bin/swarm
	bin/machine image build

# These suites start other processes, need root, or need a CPU for themselves. Kernel tests create their own network namespaces.
COMPONENTS = 'Tests\.Etcd|SimulationTests|KernelTests|ClusterNodeTests|HostShellTests|SecretFileTests|WorkerTests.*removed.tasks'

# Only from the command line: a variable of the environment would narrow `make test`.
FILTER =

test-unit: test-compile ## test logic, codecs and golden files: FILTER=FaultTests chooses tests by a regular expression
	$(if $(FILTER),,scripts/test/check-tiers && scripts/test/check-setup)
	$(TEST_BUNDLE) --skip $(COMPONENTS) --skip 'Tests\.(Bed|Nodes|Upgrade)' $(if $(FILTER),--filter '$(FILTER)')

test-component: test-build ## test the store with etcd, the kernel's network rules, and simulated swarms
	$(AS_ROOT) $(RUN_TESTS) --filter $(COMPONENTS)

# These tests take long without KVM.
LONG = 'Bed(Checkpoint|Fork|Template)Tests|BedMachineTests.*survives|BedSwarmdTests.*(replaced|boot)'

test-bed: export SWARMLAB_SWARMD = $(TESTED)/swarmd
test-bed: test-build ## test libvirt and machine with light and virtual machines
	$(AS_ROOT) setsid --wait scripts/test/check-testbed
	$(AS_ROOT) scripts/testbed $(RUN_TESTS) --filter 'LibvirtTests\.Bed'
	$(AS_ROOT) scripts/in-testbed $(RUN_TESTS) $(or $(call CHOOSE_SWIFT,MachineCoreTests,$(SHORT_BED)),--filter 'MachineCoreTests\.Bed' --skip $(LONG))

test-vm: export SWARMLAB_SWARMD = $(TESTED)/swarmd
test-vm: test-build ## test forks, templates, checkpoints and swarmd on virtual machines
	$(AS_ROOT) scripts/in-testbed $(RUN_TESTS) --filter $(LONG)

# The orchestrators under test. ORCHESTRATORS=engine verifies the tests themselves against Docker's Swarm mode.
ORCHESTRATORS ?= swarmd
NODE_TESTS = --filter 'EndToEndTests\.Nodes'
SHORT_NODE = $(SHORT_NODE_FAULTS) $(SHORT_NODE_SERVICES) $(SHORT_NODE_SWARM)

test-node: test-build ## test swarms of light machines
	SWARMLAB_SWARMD=$(TESTED)/swarmd SWARM=$(TESTED)/swarm ORCHESTRATORS="$(ORCHESTRATORS)" $(AS_ROOT) scripts/nodes-bed $(RUN_TESTS) \
		$(or $(call CHOOSE_SWIFT,EndToEndTests,$(SHORT_NODE)),$(NODE_TESTS))

# The parts spend most of their time waiting, so they can run at the same time.
SERVICE_TESTS = 'EndToEndTests\.Nodes(Attachable|Mesh|Network|Service|Update)'
FAULT_TESTS = 'EndToEndTests\.Nodes(Backup|Clock|Fault|Move)'
test-node-services: NODE_TESTS = --filter $(SERVICE_TESTS)
test-node-faults: NODE_TESTS = --filter $(FAULT_TESTS)
test-node-swarm: NODE_TESTS += --skip $(SERVICE_TESTS) --skip $(FAULT_TESTS)
test-node-services: SHORT_NODE = $(SHORT_NODE_SERVICES)
test-node-faults: SHORT_NODE = $(SHORT_NODE_FAULTS)
test-node-swarm: SHORT_NODE = $(SHORT_NODE_SWARM)
test-node-services test-node-faults test-node-swarm: test-node

test-page test-course: export SWARMLAB_SWARMD = $(TESTED)/swarmd
test-page: test-build ## test the page of labs in Chromium
	$(AS_ROOT) scripts/test/page $(call CHOOSE_PYTHON,$(SHORT_PAGE))

LESSONS ?=

test-course: test-build ## follow all lessons on the page, as a student and as a careless learner: LESSONS=stacks, SEED=17 and MACHINE_LIGHT=0 choose
	LESSONS='$(LESSONS)' SEED=$(SEED) $(AS_ROOT) scripts/test/page --course

test-hosts: export SWARMLAB_SWARMD = $(TESTED)/swarmd
test-hosts: test-build ## test labs and a class on two other computers
	$(AS_ROOT) scripts/test/remote-hosts $(call CHOOSE_PYTHON,$(SHORT_HOSTS))

test-network: export SWARMLAB_SWARMD = $(TESTED)/swarmd
test-network: test-build ## test where images come from, firewalls and taken ports
	$(AS_ROOT) scripts/test/network $(call CHOOSE_PYTHON,$(SHORT_NETWORK))

test-servers test-servers-long: export SWARMLAB_SWARMD = $(TESTED)/swarmd
test-servers: test-build ## test versions of Docker, provisioning, shared folders and networks
	$(AS_ROOT) scripts/test/servers $(call CHOOSE_PYTHON,$(SHORT_SERVERS))

test-servers-long: test-build ## test two dozen of Debian's packages, and disks and folders of virtual machines
	$(AS_ROOT) scripts/test/servers --long

test-survival test-survival-long: export SWARMLAB_SWARMD = $(TESTED)/swarmd
test-survival: test-build ## test a few trials of lab try --survive
	$(AS_ROOT) scripts/test/survival $(call CHOOSE_PYTHON,$(SHORT_SURVIVAL))

test-survival-long: test-build ## test all trials on stacks with planted flaws, and the labs of their findings
	$(AS_ROOT) scripts/test/survival --long

test-pytest: export SWARMLAB_SWARMD = $(TESTED)/swarmd
test-pytest: test-build ## test own images and stacks, and the example of pytest-swarmlab
	$(AS_ROOT) scripts/test/pytest $(call CHOOSE_PYTHON,$(SHORT_PYTEST))

# make test-package SUITES='bookworm trixie' chooses Debian's releases.
SUITES ?= bookworm
PACKAGES = $(abspath $(SCRATCH))/packages

# scripts/test/tiers sets PACKAGED when this was done, because two tiers use the packages at the same time.
test-packages: test-build
	$(if $(PACKAGED),,scripts/package $(PACKAGES))

test-package: test-packages ## install the packages in a new system, and run labs there as an ordinary user
	$(AS_ROOT) scripts/test/package $(if $(SHORT),--short) $(PACKAGES) $(SUITES)

# scripts/test/tiers sets INSTALLED when this was done beside other tiers.
test-computer-disk: test-packages
	$(if $(INSTALLED),,$(AS_ROOT) scripts/test/computers --install $(SCRATCH)/computer $(PACKAGES) light)

test-computer: test-computer-disk ## run a service on light machines on an emulated Debian 13 with systemd and cgroup v2
	$(AS_ROOT) scripts/test/computers --boot $(SCRATCH)/computer $(PACKAGES) light

# The names of files in Tests/Computers.
COMPUTERS ?=

test-host: sudo package ## try the packages on emulated computers of all kinds: COMPUTERS='sid ufw' chooses some
	$(AS_ROOT) scripts/test/computers .build-packages $(COMPUTERS)

# Before the first release, the last state that was published.
PREVIOUS ?= $(or $(shell git describe --tags --abbrev=0 HEAD^ 2>/dev/null),483fc378)

test-upgrade: export NEXT_SWARMD = $(TESTED)/swarmd
test-upgrade: test-build ## test machines, labs and a rolling upgrade from the last release: PREVIOUS=v0.1.0 chooses another revision
	$(AS_ROOT) scripts/test/upgrade $(PREVIOUS)
	@if [ -e .build-previous/images/node/root/usr/lib/swarmlab/container-init ]; then \
		SWARMLAB_IMAGES=$(abspath .build-previous/images) SWARMLAB_SWARMD=$(abspath .build-previous/swarmd) \
			$(AS_ROOT) scripts/nodes-bed $(RUN_TESTS) --filter 'EndToEndTests\.Upgrade'; \
	else echo 'Not run: the upgrade of larger swarms, because $(PREVIOUS) has no light machines'; fi

SEEDS ?=
SEED ?=
MINUTES ?= 10

robustness: NODE_TESTS = --filter 'EndToEndTests\.NodesRobustness'
robustness: export SWARMLAB_MINUTES = $(MINUTES)
robustness: export SWARMLAB_SEED = $(SEED)
robustness: test-node ## test swarmd with random clients and faults: MINUTES=60 sets the time, SEED=17 repeats a run's choices

# CONTROL=1 compares Docker with itself.
CONTROL =
SEARCH = api=$$(scripts/build/api-specification) && SWARMLAB_SWARMD=$(TESTED)/swarmd $(AS_ROOT) scripts/nodes-bed \
	Tests/Differences/search.py --specification "$$api"

differences: test-build ## search for differences from Docker's Swarm mode: MINUTES=60 sets the time, SEEDS='3 17' repeats sequences
	$(SEARCH) --minutes $(MINUTES) $(if $(CONTROL),--control) $(SEEDS)

differences-vm: test-build ## the same on virtual machines, for published ports and virtual addresses
	$(SEARCH) --machines --shrink 0 --minutes $(MINUTES) $(SEEDS)

test-differences: test-build ## compare a few fixed sequences with Docker's Swarm mode
	$(SEARCH) --shrink 0 1 2

test-clients: test-build ## run Compose, Traefik, Prometheus, Ansible and the newest docker client against both orchestrators
	clients=$$(scripts/build/client-tools) && tools=$$(scripts/build/python-tools) && SWARMLAB_SWARMD=$(TESTED)/swarmd $(AS_ROOT) scripts/nodes-bed \
		env CLIENTS="$$clients" "$$tools/pytest" -p no:cacheprovider --tb short -q Tests/Differences/test_clients.py

# These labs need checkpoints, or modules that not every host's kernel has.
VM_LABS = rewind encrypted-network routing-mesh hardware-faults shared-storage

# These lessons do not fit into the time of `make test-all`. `make labs` runs them.
LONG_LABS = broken data jobs-and-images networking placement stacks troubleshooting

# The lab `faults` has a target of its own, because it mostly waits, and other tests can run meanwhile.
LIGHT_LABS = $(filter-out $(VM_LABS) $(LONG_LABS) faults,$(patsubst labs/%.yaml,%,$(wildcard labs/*.yaml)))
LABS ?= $(if $(SHORT),$(SHORT_LABS),$(LIGHT_LABS))

test-lab test-lab-faults: export SWARMLAB_SWARMD = $(TESTED)/swarmd
test-lab: test-build ## run the labs on light machines: LABS=swarm-mode chooses some
	$(AS_ROOT) scripts/test/labs --light $(LABS)

test-lab-faults: test-build ## run the lab about faults on light machines
	$(AS_ROOT) scripts/test/labs --light faults

bench-machine: sudo setup-tests images ## measure machines and checkpoints
	$(AS_ROOT) scripts/bench/machine

bench-servers: sudo setup-tests images ## measure machines with other engines, provisioning, disks, networks and folders
	$(AS_ROOT) scripts/bench/servers

bench-lab: sudo setup-tests images ## compare a lab with Docker's Swarm mode, by step and program
	$(AS_ROOT) scripts/bench/lab

bench-testing: sudo setup-tests images ## measure lab try, lab load, and a fresh swarm for each test
	$(AS_ROOT) scripts/bench/testing

bench-class: sudo setup-tests images ## measure a class of 12 students
	$(AS_ROOT) scripts/bench/class

bench-swarm: sudo setup-tests images ## compare cluster operations with Docker's Swarm mode
	$(AS_ROOT) scripts/nodes-bed scripts/bench/swarm

bench-services: sudo setup-tests images ## compare services with Docker's Swarm mode
	$(AS_ROOT) scripts/nodes-bed scripts/bench/services

bench-mesh: sudo setup-tests images ## compare published ports and virtual addresses with Docker's Swarm mode
	$(AS_ROOT) scripts/in-testbed scripts/bench/mesh --machines --runs 3
	$(AS_ROOT) scripts/nodes-bed scripts/bench/mesh --runs 3 swarmd

bench-classic: sudo setup-tests images ## compare classic Swarm with a single engine
	SWARM=bin/swarm $(AS_ROOT) scripts/nodes-bed scripts/bench/classic

bench-scheduler: ## measure the scheduler
	swift run --configuration release --scratch-path $(RELEASE)/bench bench-scheduler

bench-scale: sudo setup-tests images ## measure a swarm of 1,000 simulated nodes
	$(BUILD_RELEASE) --product simulated-nodes
	PATH="$(abspath $(RELEASE))/release:$$PATH" $(AS_ROOT) scripts/nodes-bed scripts/bench/scale

bench-store: sudo setup-tests images ## create and remove 1,000 large configs on a manager with little memory
	$(AS_ROOT) scripts/nodes-bed scripts/bench/store

bench-leaks: sudo setup-tests images ## measure what remains after 10,000 tasks
	$(AS_ROOT) scripts/nodes-bed scripts/bench/leaks

simulate: setup ## run the simulations: SEEDS=5000 runs many, SEED=17 repeats one
	SWARMLAB_SEEDS=$(SEEDS) SWARMLAB_SEED=$(SEED) nice swift test $(SWIFT_FLAGS) --filter 'SimulationTests'

# swift format opens all files at once, and logins allow 1024 until a program asks for more.
MANY_FILES = ulimit -Sn "$$(ulimit -Hn)";

format: ## format the sources
	$(MANY_FILES) swift format --in-place --recursive --parallel Package.swift Sources Tests Benchmarks

reference: test-compile ## write docs/commands.md from the help of the programs
	scripts/generate/reference $(SCRATCH)/$(CONFIGURATION) >docs/commands.md

lint: lint-sources lint-generated ## both of the following

lint-generated: test-compile ## check that docs/commands.md and the code of the protocols are up to date
	scripts/lint/generated $(SCRATCH)/$(CONFIGURATION)

lint-sources: setup-tests page ## check formatting, scripts and the language of comments, without a build
	$(MANY_FILES) swift format lint --strict --recursive --parallel Package.swift Sources Tests Benchmarks
	scripts/lint/imports
	scripts/lint/language
	scripts/lint/scripts

clean: ## delete build output, except images
	rm -rf $(SCRATCH) $(RELEASE) .build-previous bin
