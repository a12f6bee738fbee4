# CONTRIBUTING.md describes these targets.
.PHONY: install build dev test test-integration test-release test-tools soak coverage
.PHONY: check check-source check-package api docs audit bench clean

# Where `make dev` listens.
ADDR ?= 127.0.0.1:8080
# The tests whose programs `make test-tools` installs: integration, release or soak.
FOR ?= release

install: node_modules/.package-lock.json

node_modules/.package-lock.json: package-lock.json package.json
	npm ci --loglevel=error
	@touch $@

# The documentation tools have their own lockfile, so that installing Joinery from git does not fetch them.
site/node_modules/.package-lock.json: site/package-lock.json site/package.json
	npm --prefix site ci --no-audit --no-fund --loglevel=error
	@touch $@

build: install
	npm run --silent build

dev: build
	node lib/cli/bin/joinery.js serve --demo --addr '$(ADDR)' --demo-people --store sqlite:.joinery/dev.sqlite

test: build
	npm run --silent test

test-integration test-release: test-%: build
	@node scripts/test-tools.mjs --check $*
	npm run --silent test:$*

test-release: docs

test-tools: build
	node scripts/test-tools.mjs $(FOR)

soak: build
	@node scripts/test-tools.mjs --check soak
	npm run soak

coverage: build
	@node scripts/test-tools.mjs --check integration
	npm run --silent coverage

check: check-source check-package

check-source: build
	npm run --silent lint
	npm run --silent knip

check-package: build site/node_modules/.package-lock.json
	npm run --silent check:package
	npm --prefix site run --silent api -- --check

api: build site/node_modules/.package-lock.json
	npm --prefix site run --silent api

# To serve the site below a path: make docs DOCS_BASE=/joinery/
docs: site/node_modules/.package-lock.json
	npm --prefix site run --silent build

# Not part of CI, because the result changes without a commit. Development dependencies count: applications bundle some.
audit:
	npm audit
	npm --prefix site audit

bench: build
	npm --prefix bench ci --no-audit --no-fund --loglevel=error
	npm run bench -- core

clean:
	rm -rf .joinery-tools coverage lib node_modules packages/*/dist apps/*/dist examples/*/dist bench/node_modules
	rm -rf site/node_modules site/dist site/.content
