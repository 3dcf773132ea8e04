# DotKV. `make help` lists the targets.
SHELL := /bin/bash
.DEFAULT_GOAL := build
.DELETE_ON_ERROR:
# Checks and benchmarks never go to the cluster of somebody's current context.
export DOTKV_CONTEXT := none

# .mvn/get puts the tools that are missing here.
CACHE := $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/dotkv
export PATH := $(CACHE)/bin:$(PATH)
JDK := $(or $(shell .mvn/find-jdk),$(CACHE)/jdk)
# The serial collector takes the least CPU time. Java refuses a second choice, so it yields to that of the caller.
COLLECTOR := $(if $(filter -XX:+Use%GC,$(MAVEN_OPTS) $(JAVA_TOOL_OPTIONS) $(JDK_JAVA_OPTIONS)),,-XX:+UseSerialGC)
MVN := JAVA_HOME="$(JDK)" MAVEN_OPTS="$(COLLECTOR) $(MAVEN_OPTS)" .mvn/mvn -B -ntp

.PHONY: help
help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "%-16s%s\n", $$1, $$2 }' $(MAKEFILE_LIST)

.PHONY: jdk
jdk:
	@.mvn/get jdk maven

.PHONY: test-tools
test-tools:
	@.mvn/get jdk maven valkey

.PHONY: print-jdk
print-jdk:
	@.mvn/find-jdk || true

# Makes Maven print warnings and errors only.
QUIET := -Dorg.slf4j.simpleLogger.defaultLogLevel=warn
# Builds modules side by side.
PARALLEL := -T 1C
BUF := npx --yes @bufbuild/buf@1.76.0

MODULES := $(filter-out system-tests,$(shell sed -n 's,.*<module>\(.*\)</module>.*,\1,p' pom.xml))
OF_PROGRAM := $(filter-out clients/testkit node-tests,$(MODULES))
HOME_OF_PROGRAM := node-launcher/target/dotkv
DISTRIBUTION := $(HOME_OF_PROGRAM)/lib/dotkv.jar
SBOM := $(HOME_OF_PROGRAM)/sbom.cdx.json
# With the folders, whose time changes when a file is deleted.
SOURCES := $(shell find $(OF_PROGRAM:%=%/src/main)) pom.xml $(OF_PROGRAM:%=%/pom.xml)

.PHONY: build
build: jdk ## build the distribution into node-launcher/target/dotkv, and nothing else
	@# Maven keeps a resource whose source has moved to another module.
	@rm -rf $(HOME_OF_PROGRAM) $(MODULES:%=%/target/classes/META-INF/services) $(MODULES:%=%/target/classes/logback.xml)
	@echo "building DotKV"
	@set -o pipefail; $(MVN) $(PARALLEL) package -pl node-launcher -am -Dmaven.test.skip $(PROFILE) \
	  | { grep --line-buffered -E '^\[INFO\] Building .*\[[0-9]+/[0-9]+\]$$|^\[ERROR|^[[:alpha:]]' || true; } \
	  || { rm -f $(DISTRIBUTION); exit 1; }
	@packaging/commit >$(HOME_OF_PROGRAM)/COMMIT
	@JAVA_HOME="$(JDK)" bin/dotkv --make-class-cache || true
	@echo "built: bin/dotkv"

$(DISTRIBUTION): $(SOURCES)
	@$(MAKE) --no-print-directory build

.PHONY: sbom
sbom: $(SBOM) ## build the distribution with its software bill of materials
$(SBOM): $(SOURCES)
	@$(MAKE) --no-print-directory build PROFILE=-Psbom

# Tests are unit and law tests unless they have a tag.
SLOW := integration | acceptance | simulation | soak | planted

# Long forms need optimized code.
FORM := -Pshort
# Maven compiles the tests. It would run those of a module only after those of all that the module depends on.
COMPILE_TESTS := $(MVN) -q $(PARALLEL) $(FORM) -Ptest-arguments process-test-classes
# What a test prints goes into a file, unless tests are named.
SHOW_OUTPUT := $(TESTS)
RUN_TESTS := JAVA_HOME="$(JDK)" SHOW_OUTPUT='$(SHOW_OUTPUT)' .ci/run-tests

.PHONY: check
check: jdk ## compile, and run the unit and law tests of the modules that changed since their last check
	@mkdir -p target; touch target/check-began
	@changed=; for module in $(MODULES); do \
	  [ -n "$$(find $$module/src $$module/pom.xml pom.xml -newer $$module/target/checked -print -quit 2>&1)" ] || continue; \
	  rm -f $$module/target/checked; changed="$$changed $$module"; \
	done; \
	[ -n "$$changed" ] || { echo "no module changed since its last check"; exit; }; \
	echo "checking$$changed"; \
	$(COMPILE_TESTS) -pl "$$(echo $$changed | tr ' ' ,)" -am && OMITTED='$(SLOW)' $(RUN_TESTS) $$changed || exit; \
	for module in $$changed; do mkdir -p $$module/target; touch -r target/check-began $$module/target/checked; done

# The main code was compiled for the distribution, against jars. Maven would compile it again, against folders.
BUILT := -Dmaven.main.skip -Ddotkv.built
OMITTED := $(if $(TESTS)$(findstring soak,$(TAG))$(findstring planted,$(TAG)),,soak | planted)

RELEASE := $(shell tail -n 1 system-tests/releases/list)

# A release never changes, so all checkouts share its build.
RELEASE_HOME ?= $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/dotkv/release-$(RELEASE)
BUILD_RELEASE := system-tests/releases/build $(RELEASE) "$(RELEASE_HOME)" || [ $$? = 77 ]

.PHONY: release
release: jdk ## build the last release from git into RELEASE_HOME, unless it is there
	@$(BUILD_RELEASE)

# The release for the rolling upgrade is built while the compiler of the tests leaves a processor idle.
.PHONY: test
test: test-tools $(DISTRIBUTION) ## run the tests of the gate, one TAG, or TESTS=RowTest (ARGS=-Ddotkv.seed=17)
	@echo "compiling the tests"
	@{ $(if $(TAG)$(TESTS),true,$(BUILD_RELEASE)); } & trap wait EXIT; $(COMPILE_TESTS) $(BUILT) $(ARGS) && wait $$!
	@echo "running the tests; a line follows for each module that is done"
	@OMITTED='$(OMITTED)' $(RUN_TESTS) $(MODULES) system-tests -- \
	  "-Ddotkv.release=$$(ls "$(RELEASE_HOME)/bin/dotkv" 2>/dev/null)" $(ARGS)

.PHONY: soak
soak: test-tools $(SBOM) release ## run the stages of the soak that have not passed on this commit, or STAGES="fuzz packages"
	@JAVA_HOME="$(JDK)" PATH="$$PATH:$(JDK)/bin" MAKEFLAGS= .ci/soak/run $(STAGES)

.PHONY: stages
stages: ## list the stages of the soak: long forms of the tests, searches, and slow checks from outside
	@.ci/soak/run --list

.PHONY: cases
cases: test-tools $(DISTRIBUTION) ## run the scripts of the folder CASES, which try the built program from outside; make soak takes CASES too
	@JAVA_HOME="$(JDK)" .ci/soak/cases "$(CASES)"

.PHONY: programs
programs: jdk $(DISTRIBUTION) ## run the guide's table of programs for Redis with the driver PROGRAMS; make soak takes PROGRAMS too
	@JAVA_HOME="$(JDK)" .ci/soak/programs-check "$(PROGRAMS)"

.PHONY: seeds
seeds: jdk ## record new seeds for the planted faults that their recorded seeds no longer show
	$(MVN) $(QUIET) $(PARALLEL) test -pl simulation -am -Dgroups=planted -Ddotkv.seeds.record=true

.PHONY: lint
lint: jdk proto-lint ## check the format, the width of prose and the protos, and compile with Error Prone (FOLDERS=tools: only a part)
	find . \( -name target -o -name node_modules \) -prune -o \( -name '*.md' -o -name '*.java' \) -print0 | xargs -0 .ci/wrap --check
	$(MVN) $(QUIET) $(PARALLEL) -Plint test-compile
	$(MVN) $(QUIET) -f .ci/error-prone.xml dependency:build-classpath -Dmdep.outputFile="$(CURDIR)/target/lint/error-prone"
	.ci/error-prone $(FOLDERS)

.PHONY: verify
verify: lint sbom test ## run everything that a change must pass: lint, the SBOM and all tests; changes no source
	.ci/supply-check

.PHONY: fix
fix: jdk ## format the sources
	$(MVN) $(QUIET) spotless:apply
	@if command -v npx >/dev/null; then cd proto && $(BUF) format -w; fi

.PHONY: proto-lint
proto-lint: ## check the protos: style, comments, and compatibility with the baseline
	@command -v npx >/dev/null || { echo "The protos are checked by buf, which comes with npm: install the package npm." >&2; exit 1; }
	cd proto && $(BUF) lint && $(BUF) format -d --exit-code && $(BUF) breaking --against baseline.binpb
	system-tests/releases/baseline check $(BUF)

.PHONY: proto-baseline
proto-baseline: ## after a release: build the baseline for compatibility checks from its protos
	system-tests/releases/baseline write $(BUF)

.PHONY: compat
compat: jdk proto-lint ## upgrade a cluster of the last release under load, and open what all releases wrote
	system-tests/releases/build $(RELEASE) "$(RELEASE_HOME)"
	$(MAKE) test TESTS='RollingUpgradeTest,Released*Test'

.PHONY: demo
demo: jdk $(DISTRIBUTION) ## start three nodes on localhost:3001-3003 (Redis: 6381-6383) and print examples (DATA=folder keeps their data)
	@.mvn/get redis-cli grpcurl || echo "The demo runs anyway: only its examples with redis-cli or grpcurl need that."
	@[ ! -x "$(CACHE)/bin/redis-cli" ] && [ ! -x "$(CACHE)/bin/grpcurl" ] || \
	  echo "For redis-cli and grpcurl, run this in the other terminal: export PATH=\"\$$PATH:$(CACHE)/bin\""
	@JAVA_HOME="$(JDK)" exec bin/dotkv demo $(if $(DATA),--data "$(DATA)")

.PHONY: bench
bench: jdk $(DISTRIBUTION) ## benchmark a running cluster, such as that of make demo (ARGS="--workload put")
	@JAVA_HOME="$(JDK)" exec bin/dotkv bench --floor $(ARGS)

PAGE := docs/performance.md

.PHONY: bench-peers
bench-peers: jdk $(DISTRIBUTION) ## compare with etcd, Cassandra and Valkey, and write docs/performance.md (ARGS="--rows put", PAGE= only prints)
	$(MVN) $(QUIET) -f tools/peers compile
	@JAVA_HOME="$(JDK)" exec tools/peers/bench $(if $(PAGE),--page $(PAGE)) $(ARGS)

.PHONY: sim
sim: jdk $(DISTRIBUTION) ## simulate whole clusters with faults: fresh seeds for SECONDS=60, or SEED=… with its trace (ARGS="--nodes 5")
	@JAVA_HOME="$(JDK)" exec bin/dotkv sim $(if $(SEED),--seed $(SEED)) $(if $(SECONDS),--seconds $(SECONDS)) $(ARGS)

.PHONY: model
model: jdk ## run the random model of the replica: RUNS=100000 runs of 200 steps with fresh seeds, or from FROM=… on
	$(MVN) $(QUIET) test -pl storage-service -am -Dsurefire.failIfNoSpecifiedTests=false -Dtest='ReplicaModelTest#goesOn*' \
	  -Ddotkv.model.runs=$(or $(RUNS),100000) $(if $(FROM),-Ddotkv.model.from=$(FROM))

.PHONY: fuzz
fuzz: jdk ## fuzz each decoder for SECONDS=60 of CPU time (TARGETS=row,tokens selects some, SAVE=true updates their corpora)
	$(MVN) $(QUIET) test -pl node-tests -am -Dsurefire.failIfNoSpecifiedTests=false -Dtest='FuzzTest#aLongRun*' \
	  -Ddotkv.fuzz.seconds=$(or $(SECONDS),60) -Ddotkv.fuzz.save=$(or $(SAVE),false) \
	  $(if $(TARGETS),-Ddotkv.fuzz.targets=$(TARGETS))

.PHONY: checksums
checksums: jdk ## pin the checksums of new libraries in .mvn/dependencies.sha256, and drop those of unused ones
	@rm -f .mvn/dependencies.new
	$(MVN) $(QUIET) test-compile -Dchecksums.action=collect -Dmaven.main.skip -Dmaven.test.skip -Dprotobuf.skip
	@LC_ALL=C sort -u -k2 -o .mvn/dependencies.sha256 .mvn/dependencies.new && rm .mvn/dependencies.new

VERSION := $(shell sed -n 's,^  <version>\(.*\)</version>,\1,p' pom.xml)
PLATFORM := $(shell uname -sm | sed 's/Linux /linux-/; s/Darwin /macos-/; s/aarch64/arm64/')
ARCHIVE := target/dist/dotkv-$(VERSION)-$(PLATFORM).tar.gz
DEB := target/dist/dotkv_$(VERSION)_$(subst x86_64,amd64,$(PLATFORM:linux-%=%)).deb
ON_LINUX := $(filter linux-%,$(PLATFORM))

# Its time is that of the last change of the commit.
target/COMMIT: jdk
	@mkdir -p target; packaging/commit | cmp -s - $@ || packaging/commit >$@

# An archive without profiles must not pass for one with them.
target/PROFILES: jdk
	@mkdir -p target; echo "$(PROFILES)" | cmp -s - $@ || echo "$(PROFILES)" >$@

.PHONY: dist
dist: $(ARCHIVE) ## build an archive for this platform that needs no Java, into target/dist; PROFILES=no skips the long training
	@echo "built: $(ARCHIVE)"
$(ARCHIVE): target/COMMIT target/PROFILES $(SBOM) packaging/make-archive $(wildcard packaging/licenses/*)
	@rm -rf target/dist
	@JAVA_HOME="$(JDK)" packaging/make-archive $(HOME_OF_PROGRAM) $@

.PHONY: deb
deb: $(DEB) ## build a package for Debian and Ubuntu from that archive
	@echo "built: $(DEB)"
$(DEB): $(ARCHIVE) packaging/make-deb $(wildcard packaging/deb/* docs/changes/*) CHANGELOG.md
	@[ -n "$(ON_LINUX)" ] && command -v dpkg-deb >/dev/null || { echo "A .deb is built on Linux, with dpkg-deb." >&2; exit 1; }
	@packaging/make-deb $(ARCHIVE) $@

IMAGE_TAGS := -t dotkv:$(VERSION) -t dotkv:latest

.PHONY: image
image: $(if $(ON_LINUX),$(ARCHIVE)) ## build the container image dotkv:latest from that archive; on macOS, from one that Docker builds
ifdef ON_LINUX
	tar -c Dockerfile -C $(dir $(ARCHIVE)) $(notdir $(ARCHIVE)) | docker build $(IMAGE_TAGS) -
else
	docker build $(IMAGE_TAGS) .
endif

.PHONY: install
install: jdk ## put the Java client and the test kit, with sources and Javadoc, into Maven's local repository or REPOSITORY=folder
	$(MVN) $(QUIET) $(PARALLEL) -Partifacts -pl :client,:testkit -am -Dmaven.test.skip $(ARGS) \
	  $(if $(REPOSITORY),deploy -Dmaven.install.skip -DaltDeploymentRepository="folder::file:$$(mkdir -p "$(REPOSITORY)" && cd "$(REPOSITORY)" && pwd)",install)

.PHONY: docs
docs: ## build the manual as a site with search, into target/docs/site; fails on a broken link
	@[ -x target/docs/venv/bin/pip ] || python3 -m venv target/docs/venv
	@target/docs/venv/bin/pip install --quiet --disable-pip-version-check --no-compile zensical==0.1.9
	@target/docs/venv/bin/python .ci/make-site.py
	@echo "built: target/docs/site/index.html"

.PHONY: clean
clean: ## delete everything that was built
	rm -rf target system-tests/target tools/peers/target $(MODULES:%=%/target)
