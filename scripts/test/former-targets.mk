# Make targets of released states, which scripts may still call. `make test TIER=…` replaces them.

.PHONY: $(shell grep -o 'test-[a-z-]*' scripts/test/former-targets.mk)

test-bed: TIER = machine
test-component: TIER = component
test-vm: TIER = vm
test-node test-node-services test-node-faults test-node-swarm: TIER = node
test-node-services: FILTER = Tests\.Nodes(Attachable|Mesh|Network|Service|Update)
test-node-faults: FILTER = Tests\.Nodes(Backup|Clock|Fault|Move)
test-node-swarm: FILTER = Tests\.Nodes(?!Attachable|Mesh|Network|Service|Update|Backup|Clock|Fault|Move)
test-page: TIER = page
test-hosts: TIER = hosts
test-network: TIER = network
test-servers: TIER = servers
test-servers-long: TIER = servers-long
test-survival test-survival-long: TIER = survival
test-survival: FILTER = test_survival\.py
test-survival-long: FILTER = test_flaws\.py
test-pytest: TIER = stacks
test-package: TIER = package
test-computer: TIER = computers
test-computer: FILTER = light
test-differences: TIER = differences
test-clients: TIER = clients
test-lab-faults: TIER = lab
test-lab-faults: FILTER = ^faults

test-bed test-component test-vm test-node test-node-services test-node-faults test-node-swarm test-page test-hosts test-network \
test-servers test-servers-long test-survival test-survival-long test-pytest test-package test-computer test-differences test-clients \
test-lab-faults: sudo test-compile
	@$(RUN_TESTS)

test-computer-disk: test-packages

test-lab: test-build
	$(if $(LABS),$(WITH_TESTED) $(AS_ROOT) scripts/test/labs --light $(LABS),@$(RUN_TESTS) --tier=lab)

test-course: test-build
	$(WITH_TESTED) LESSONS='$(LESSONS)' SEED=$(SEED) $(AS_ROOT) scripts/test/page --course

test-upgrade: test-previous
	@if [ -e .build-previous/bin/.light ]; then $(RUN_TESTS) --tier=upgrade; else \
		echo 'Not run: the upgrade of larger swarms, because $(PREVIOUS) has no light machines'; $(RUN_TESTS) --tier=upgrade --filter='^lab$$'; fi
