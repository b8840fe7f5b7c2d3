# Start with `make demo` and `make test`. `make help` lists all targets.
SHELL := /bin/sh
.DEFAULT_GOAL := help
# npm installs the pinned Node only on Linux.
NODE = $(shell [ -x node_modules/.bin/node ] && echo node_modules/.bin/node || echo node)
VERSION := $(shell sed -n 's/^  "version": "\(.*\)",$$/\1/p' package.json)
# The image to build, install and run, and the name of the kind cluster.
IMAGE ?= quorate:$(VERSION)
KIND_CLUSTER ?= quorate
KUBECTL ?= kubectl
RUN_GROUPS = $(NODE) scripts/run-test-groups.ts
SOURCES := $(shell find src bench scripts/playground-main.ts -name '*.ts' 2>/dev/null)
# $(call require,PROGRAM,REMEDY) fails with one line if the program is missing.
require = command -v $(firstword $(1)) >/dev/null || { echo '$(firstword $(1)) is not installed. $(2)' >&2; exit 1; }

.PHONY: help
help: ## List the targets
	@awk -F ':.*## ' '/^# ==/{printf "%s%s\n", n++ ? "\n" : "", substr($$0, 6)} /^[a-z0-9-]+:.*## /{printf "  %-17s %s\n", $$1, $$2}' Makefile

# == Start here

.PHONY: demo
demo: bundle ## Install missing dependencies and run the guided demo on a local cluster
	@./bin/quorate demo $(ARGS)

.PHONY: test
test: default-etcd ## Run the checks, the unit tests, each simulator and real agents; needs only what the demo needs
	@$(RUN_GROUPS) core --allow-not-run

.PHONY: deps
deps: node_modules/.installed ## Install Node 24 and the packages in the lock file

node_modules/.installed: package.json src/package.json package-lock.json .npmrc
	@$(call require,npm,Install Node 20 or later with npm (nodejs.org).)
	@echo 'Installing Node 24 and the packages in the lock file …' >&2
	@npm ci --ignore-scripts --global=false --loglevel=error >&2
	@[ -x node_modules/.bin/node ] || node -e 'process.exit(process.versions.node.localeCompare("24.12", "en", { numeric: true }) < 0 ? 1 : 0)' \
	  || { echo 'npm has no pinned Node for this platform. Install Node 24.12 or later (nodejs.org).' >&2; exit 1; }
	@touch $@

# == Build

.PHONY: build
build: bundle dist/api/index.d.ts ## Build the bundles and the API type declarations

.PHONY: bundle
bundle: dist/bin/playground.cjs ## Bundle the sources into dist/bin, one file for each program

# This rule also builds the other bundles, such as dist/bin/quorate.cjs.
dist/bin/playground.cjs: node_modules/.installed scripts/bundle.ts $(wildcard scripts/slim/* scripts/supply/*) $(SOURCES)
	@$(NODE) scripts/bundle.ts

dist/api/index.d.ts: node_modules/.installed scripts/build-api-types.ts scripts/api/type-files.ts $(wildcard src/api/types/*.ts)
	@$(NODE) scripts/build-api-types.ts

# The first builder that works. A client without its daemon does not.
BUILDER ?= $(shell for each in docker podman buildah nerdctl; do $$each info >/dev/null 2>&1 && echo $$each && break; done)

.PHONY: image
image: ## Build the image with docker, podman, buildah or nerdctl; IMAGE=NAME:TAG, PLATFORM=linux/amd64, BUILDER=PROGRAM
	@builder='$(BUILDER)'; \
	[ -n "$$builder" ] || { echo 'No working image builder was found. Start or install docker, podman, buildah or nerdctl, or run: make image-rootfs DIR=DIRECTORY' >&2; exit 1; }; \
	export SOURCE_DATE_EPOCH=$${SOURCE_DATE_EPOCH:-$$(git log -1 --format=%ct 2>/dev/null || echo 0)}; \
	$$builder build $(if $(PLATFORM),--platform='$(PLATFORM)') --build-arg=SOURCE_DATE_EPOCH=$$SOURCE_DATE_EPOCH --tag='$(IMAGE)' .

.PHONY: image-rootfs
image-rootfs: bundle ## Write the image's files and Node to a directory, without an image builder; DIR=DIRECTORY
	@[ -n '$(DIR)' ] || { echo 'Specify a directory that is empty or does not exist: make image-rootfs DIR=DIRECTORY' >&2; exit 2; }
	@$(NODE) scripts/lay-out-image.ts '$(DIR)' --with-base

.PHONY: sbom
sbom: deps ## List the third-party packages in dist/sbom.cdx.json (CycloneDX) and dist/licences.txt
	@$(NODE) scripts/build-sbom.ts

.PHONY: release
release: deps ## Build all release artifacts in dist/release/VERSION; VERSION=1.2.3, DIR=DIRECTORY, URL=DOWNLOAD_URL, REPOSITORY=IMAGE_REPOSITORY
	@$(NODE) scripts/build-release.ts --version='$(if $(filter command,$(origin VERSION)),$(VERSION))' --folder='$(DIR)' --url='$(URL)' --repository='$(REPOSITORY)'

.PHONY: publish-image
publish-image: ## Push the image of a release with skopeo; VERSION=1.2.3, REPOSITORY=IMAGE_REPOSITORY, DIR=RELEASE_DIRECTORY
	@[ -n '$(REPOSITORY)' ] || { echo 'No repository was specified. Run: make publish-image VERSION=1.2.3 REPOSITORY=registry.example/quorate' >&2; exit 2; }
	skopeo copy --all --preserve-digests 'oci-archive:$(or $(DIR),dist/release/$(VERSION))/quorate-$(VERSION)-image.tar' 'docker://$(REPOSITORY):$(VERSION)'

.PHONY: release-base
release-base: deps ## Pin the Debian packages in the released image to their current versions; commit the result
	@$(NODE) scripts/release/pin-base.ts

.PHONY: manifests
manifests: deps ## Generate the CRDs, docs/reference/api.md, standalone manifests, charts, alerts, dashboard, install.yaml and admission.yaml
	@$(NODE) scripts/generate-crds.ts
	@$(NODE) scripts/generate-standalone.ts
	@$(NODE) scripts/generate-chart.ts
	@$(NODE) scripts/generate-etcd-chart.ts
	@$(NODE) scripts/generate-install.ts

# == Check and test

.PHONY: check
check: deps ## Check types, lint rules, formatting, dead code and prose
	$(NODE) node_modules/typescript/bin/tsc --noEmit -p .
	node_modules/.bin/biome check --error-on-warnings .
	$(NODE) node_modules/knip/bin/knip.js --no-progress
	$(NODE) node_modules/knip/bin/knip.js --no-progress --production
	$(NODE) scripts/check-prose.ts

.PHONY: lint-manifests
lint-manifests: deps ## Check every manifest with kubeconform and kube-score; needs Go
	@$(NODE) scripts/lint-manifests.ts

.PHONY: lint-workflows
lint-workflows: deps ## Check the GitHub workflows with actionlint; needs Go
	@$(NODE) scripts/lint-workflows.ts

.PHONY: audit
audit: deps ## Check the shipped packages for known vulnerabilities with npm audit; needs network access
	@npm audit --omit dev

.PHONY: format
format: deps ## Format the sources and apply automatic lint fixes
	node_modules/.bin/biome check --write .

.PHONY: etcd
etcd: bundle ## Find, build or download the etcd versions that the tests use
	@./bin/quorate etcd install all

.PHONY: default-etcd
default-etcd: bundle
	@./bin/quorate etcd install

.PHONY: test-extended
test-extended: bundle etcd ## Run the rest of the CI gate that needs no Kubernetes; needs Go
	@$(RUN_GROUPS) extended --allow-not-run

.PHONY: test-kubernetes
test-kubernetes: bundle etcd ## Run the last part of the CI gate: integration tests, and e2e tests if KUBECONFIG is set
	@$(RUN_GROUPS) kubernetes --allow-not-run

.PHONY: test-shard
test-shard: bundle etcd ## Run shards: NAME=SHARD or NAME='SHARD SHARD'; test-list prints the names
	@$(RUN_GROUPS) $(if $(filter command,$(origin NAME)),$(NAME))

.PHONY: test-all
test-all: bundle etcd ## Run the CI gate and all shards; e2e tests run only if KUBECONFIG is set
	@$(RUN_GROUPS) --all --allow-not-run

.PHONY: qualify
qualify: bundle etcd ## Run the gate and every shard on this commit, or resume; needs root; ONLY='GROUP…', AFFECTED='SHARD…'
	@$(NODE) scripts/qualify.ts --only='$(ONLY)' --affected='$(AFFECTED)'

.PHONY: test-list
test-list: deps ## List the test groups; NAME=GROUP lists the files of a group
	@$(RUN_GROUPS) --list $(if $(filter command,$(origin NAME)),$(NAME))

.PHONY: test-fast
test-fast: check bundle etcd ## Run the checks and the unit tests without coverage
	$(NODE) scripts/run-tests.ts fast

.PHONY: test-unit
test-unit: bundle etcd ## Run the unit tests and enforce the coverage thresholds
	$(NODE) scripts/run-tests.ts unit

.PHONY: test-contract
test-contract: bundle etcd ## Test the adapters, the fakes and the etcd model against the real systems
	$(NODE) scripts/run-tests.ts contract

.PHONY: test-simulation
test-simulation: deps ## Run the simulator for two million steps, and check that it catches every past bug
	$(NODE) scripts/run-tests.ts simulation

.PHONY: test-integration
test-integration: bundle etcd ## Test the API objects and the operator's client against a real kube-apiserver
	$(NODE) scripts/run-tests.ts integration

.PHONY: test-scenario
test-scenario: bundle etcd ## Run real agents and real etcd through the failure catalog
	$(NODE) scripts/run-tests.ts scenario

.PHONY: test-e2e
test-e2e: bundle etcd manifests ## Run the end-to-end tests on a real cluster; needs KUBECONFIG and QUORATE_E2E_LOAD_IMAGE (see test/e2e/README.md)
	$(NODE) scripts/run-tests.ts e2e $(ARGS)

.PHONY: campaign campaign-chart
campaign: bundle etcd ## Run random edits, reverts, restores and faults on the test cluster; SEED=N, SEEDS=COUNT, or STEPS=FILE to replay
campaign-chart: bundle etcd ## Run such a campaign on releases of the etcd chart; HELM_MAJOR=3 selects Helm 3
campaign campaign-chart:
	@CAMPAIGN_SEED=$(or $(SEED),$$(($$(date +%s) % 1000000))) CAMPAIGN_SEEDS=$(SEEDS) CAMPAIGN_STEPS='$(abspath $(STEPS))' \
	  QUORATE_E2E_HELM=$(HELM_MAJOR) \
	  $(if $(QUORATE_E2E_KUBE),,.ci/with-kubernetes) $(NODE) scripts/e2e/run-e2e.ts test/e2e/exclusive/$@.test.ts

.PHONY: test-on-call
test-on-call: bundle etcd manifests ## Cause a dozen failures on a real cluster with Prometheus, and check each alert and its remedy
	$(NODE) scripts/run-tests.ts e2e test/e2e/on-call/*.test.ts

.PHONY: test-setup
test-setup: deps etcd ## Build or download the tools that the tests use: etcd, kube-apiserver, Helm and linters
	@$(NODE) scripts/tools/ensure-kubernetes.ts
	@$(NODE) scripts/tools/ensure-all.ts

.PHONY: test-cleanup
test-cleanup: ## Delete the kind cluster, coverage reports and test caches
	@if command -v kind >/dev/null; then kind delete cluster --name $(KIND_CLUSTER); fi
	rm -rf coverage .cache

.PHONY: soak
soak: bundle etcd ## Run ten million simulator steps, killed restores, 100 quorum-loss recoveries, a starved leader, and an hour of random faults on real etcd; SEED=N runs only the faults of that seed
	@$(if $(SEED),,SIM_STEPS=10000000 $(NODE) scripts/run-tests.ts simulation)
	@$(if $(SEED),,QUORATE_KILLS=50 $(NODE) scripts/run-tests.ts contract test/contract/killed-restores.test.ts)
	@$(if $(SEED),,QUORATE_RECOVERIES=34 $(NODE) scripts/run-tests.ts contract test/contract/survivors.test.ts)
	@$(if $(SEED),,QUORATE_SOAK=1 $(NODE) scripts/run-tests.ts scenario test/scenario/late-heartbeats.test.ts)
	@$(if $(SEED),HISTORY_SEED=$(SEED),HISTORY_SEED=$$(($$(date +%s) % 1000000)) HISTORY_RUNS=60) $(NODE) scripts/run-tests.ts scenario test/scenario/histories.test.ts

.PHONY: bench
bench: bundle ## Benchmark against manually managed etcd
	@./bin/quorate bench $(ARGS)

.PHONY: bench-kube
bench-kube: bundle etcd ## Benchmark against a plain StatefulSet on the cluster in KUBECONFIG; same setup as test-e2e
	@$(NODE) bench/kube/run-kube-bench.ts $(ARGS)

.PHONY: bench-operator
bench-operator: bundle manifests etcd ## Benchmark the operator with many clusters against a real API server; ARGS="--clusters 5,50,1000"
	@$(NODE) scripts/tools/ensure-kubernetes.ts
	@$(NODE) bench/operator/run-operator-bench.ts $(ARGS)

.PHONY: bench-data
bench-data: deps etcd ## Benchmark backups, restores and the archive against etcd's own tools; ARGS="--megabytes 100 --runs 1"; needs Go
	@$(NODE) bench/data/run-data-bench.ts $(ARGS)

# == On a Kubernetes cluster

# The manifests override later edits to the fields that they set. Fields that were added to the objects are kept.
# Kubernetes 1.22 does not know the validation rules of the CRDs, and drops them only in a client-side apply.
APPLY_FLAGS = $(if $(shell $(KUBECTL) get --raw=/version 2>/dev/null | grep '"v1\.22\.'),--validate=false,--server-side --force-conflicts)

.PHONY: kind-create
kind-create: ## Create a kind cluster; KIND_CLUSTER=NAME
	@$(call require,kind,Install it (kind.sigs.k8s.io) or set KUBECONFIG to any other cluster.)
	kind create cluster --name $(KIND_CLUSTER)

.PHONY: with-kind
with-kind: ## Run a test target on a temporary kind cluster with three workers; TARGET='test-shard NAME=…'
	@scripts/e2e/with-kind $(MAKE) $(or $(TARGET),test-kubernetes)

.PHONY: install
install: ## Install the CRDs and the operator; IMAGE=NAME:TAG must be available to the nodes
	@$(call require,$(KUBECTL),Install it (kubernetes.io/docs/tasks/tools) or set KUBECTL=PROGRAM.)
	@sed 's|quorate:$(VERSION)$$|$(IMAGE)|' manifests/install.yaml | $(KUBECTL) apply $(APPLY_FLAGS) -f -
	@if $(KUBECTL) api-resources --api-group=admissionregistration.k8s.io --output=name | grep -q '^validatingadmissionpolicies\.'; \
	then $(KUBECTL) apply $(APPLY_FLAGS) -f manifests/admission.yaml; \
	else echo 'Skipping the admission policies, because ValidatingAdmissionPolicy needs Kubernetes 1.30 or newer. docs/install/installation.md describes how objects are validated without them.' >&2; fi
	@$(KUBECTL) --namespace quorate-system rollout status deployment/quorate-operator --timeout=120s

.PHONY: uninstall
uninstall: deps ## Remove the CRDs and the operator unless EtcdClusters exist; FORCE=1 also deletes the clusters
	@KUBECTL='$(KUBECTL)' FORCE='$(FORCE)' $(NODE) scripts/uninstall.ts

.PHONY: run
run: bundle ## Run the operator on this machine; IMAGE=NAME:TAG sets the agent image, ARGS='--namespaces …'
	@KUBECTL='$(KUBECTL)' $(NODE) scripts/run-operator.ts $(IMAGE) $(ARGS)

# == Clean

.PHONY: clean
clean: ## Remove the build output, coverage reports and caches
	rm -rf dist coverage .cache
