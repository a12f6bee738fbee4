# make dev | test | test-release | soak | coverage | check | api | docs | audit | bench | clean
SHELL := /bin/bash

# Installed again only when the lockfile is newer than what is installed.
node_modules/.package-lock.json: package-lock.json package.json
	npm ci --no-audit --no-fund --loglevel=error
	@touch node_modules/.package-lock.json

# The documentation tools have their own lockfile, so that installing Joinery from git does not fetch them.
site/node_modules/.package-lock.json: site/package-lock.json site/package.json
	npm --prefix site ci --no-audit --no-fund --loglevel=error
	@touch $@

.PHONY: install build dev test test-release soak coverage check api docs audit bench clean basic-tools test-tools
install: node_modules/.package-lock.json

build: install
	npm run --silent build

# Where `make dev` listens: make dev ADDR=127.0.0.1:9000
ADDR ?= 127.0.0.1:8080

dev: build
	node lib/cli/bin/joinery.js serve --demo --addr '$(ADDR)' --demo-people --store sqlite:.joinery/dev.sqlite

# Unpacks a Debian package into .joinery-tools without installing it, so that it starts no service.
# Arguments: the program, its package, and the variable that names another copy.
define unpack
@command -v $(1) >/dev/null || ls .joinery-tools/usr/*/$(1) >/dev/null 2>&1 || [ -n "$$$(3)" ] || \
	if [ "$$(id -u)" = 0 ] && command -v apt-get >/dev/null; then \
		mkdir -p .joinery-tools/download && chmod 777 .joinery-tools/download && cd .joinery-tools/download && \
		{ apt-get download -q $(2) || { apt-get update -q && apt-get download -q $(2); } } && \
		dpkg -x $(2)_*.deb .. && rm -rf ../download; \
	fi
endef

# Like `unpack`, and installs the libraries that the package depends on.
define unpack-linked
@command -v $(1) >/dev/null || [ -x /usr/sbin/$(1) ] || ls .joinery-tools/usr/*/$(1) >/dev/null 2>&1 || [ -n "$$$(3)" ] || \
	if [ "$$(id -u)" = 0 ] && command -v apt-get >/dev/null; then \
		apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -yq --no-install-recommends \
			$$(LC_ALL=C apt-cache depends $(2) | awk '/Depends: lib/ { print $$2 }'); \
	fi
$(call unpack,$(1),$(2),$(3))
endef

# Installs a browser or its driver.
# Arguments: programs of which one is enough, packages, and the variable that names another copy.
define install
@command -v $(1) >/dev/null || $(if $(3),[ -n "$$$(3)" ] ||) \
	if [ "$$(id -u)" = 0 ] && command -v apt-get >/dev/null; then \
		apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -yq --no-install-recommends $(2); \
	fi
endef

# Installs a runtime from its maker's npm package, and links the binary instead of running the install script.
# Arguments: the program, its version, the binary below node_modules, and the variable that names another copy.
define runtime
@[ -n "$$$(4)" ] || { mkdir -p .joinery-tools/usr/bin && cd .joinery-tools/usr/bin && \
	{ [ -d ../../$(1)-$(2)/node_modules/$(1) ] || \
		npm install --prefix ../../$(1)-$(2) --ignore-scripts --no-audit --no-fund --no-update-notifier $(1)@$(2); } && \
	set -- ../../$(1)-$(2)/node_modules/$(3) && ln -sf "$$1" $(1); }
endef

# The programs of `make test`. Missing ones are installed if the user is root; otherwise the tests that need them fail and
# say how to get them. Debian would create a PostgreSQL cluster with the package, which the tests do not need.
basic-tools:
	@command -v initdb >/dev/null || ls /usr/lib/postgresql/*/bin/initdb >/dev/null 2>&1 || [ -n "$$JOINERY_POSTGRES_BIN" ] || \
	if [ "$$(id -u)" = 0 ] && command -v apt-get >/dev/null; then \
		mkdir -p /etc/postgresql-common && echo 'create_main_cluster = false' >>/etc/postgresql-common/createcluster.conf; \
		apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -yq --no-install-recommends postgresql-15 || \
		DEBIAN_FRONTEND=noninteractive apt-get install -yq --no-install-recommends postgresql; \
	fi
	$(call install,chromium chromium-browser google-chrome,chromium,JOINERY_CHROMIUM)
	$(call install,python3,python3)
	$(call unpack,nats-server,nats-server,JOINERY_NATS_SERVER)
	$(call unpack-linked,mosquitto,mosquitto,JOINERY_MOSQUITTO)

# The programs of all tests. Debian has no SeaweedFS, so that comes from conda-forge.
test-tools: basic-tools
	$(call install,firefox-esr firefox,firefox-esr,JOINERY_FIREFOX)
	$(call install,WebKitWebDriver,webkit2gtk-driver gir1.2-webkit2-4.1 python3-gi)
	$(call install,Xvfb,xvfb)
	@command -v pgbouncer /usr/sbin/pgbouncer >/dev/null || [ -n "$$JOINERY_PGBOUNCER" ] || \
	if [ "$$(id -u)" = 0 ] && command -v apt-get >/dev/null; then \
		apt-get update -q && RUNLEVEL=1 SYSTEMD_OFFLINE=1 DEBIAN_FRONTEND=noninteractive apt-get install -yq --no-install-recommends pgbouncer; \
	fi
	@command -v weed >/dev/null || [ -x .joinery-tools/conda/bin/weed ] || [ -n "$$JOINERY_WEED" ] || \
	if command -v micromamba >/dev/null; then micromamba create -yq -p .joinery-tools/conda -c conda-forge seaweedfs; fi
	$(call unpack,promtool,prometheus,JOINERY_PROMTOOL)
	$(call install,ip,iproute2)
	$(call unpack-linked,turnserver,coturn,JOINERY_TURNSERVER)
	$(call unpack,serf,serf,JOINERY_SERF)
	$(call unpack,nginx,nginx,JOINERY_NGINX)
	$(call unpack,caddy,caddy,JOINERY_CADDY)
	@[ -x .joinery-tools/node22/bin/node ] || \
	if command -v micromamba >/dev/null; then micromamba create -yq -p .joinery-tools/node22 -c conda-forge 'nodejs>=22.19,<23'; fi
	$(call runtime,bun,1.5.0,@oven/*/bin/bun,JOINERY_BUN)
	$(call runtime,deno,2.9.6,@deno/*/deno,JOINERY_DENO)

test: build basic-tools
	npm test

test-release: build test-tools
	npm run test:release

soak: build test-tools
	$(call install,jmeter,jmeter jmeter-http,JOINERY_JMETER)
	$(call install,javac,default-jdk-headless,JOINERY_JMETER)
	npm run soak

coverage: build basic-tools
	npm run coverage

check: install site/node_modules/.package-lock.json
	npm run check
	npm --prefix site run --silent api -- --check

# Regenerates docs/reference/api.
api: build site/node_modules/.package-lock.json
	npm --prefix site run --silent api

# Builds the documentation site in site/dist. To serve it below a path: make docs DOCS_BASE=/joinery/
docs: site/node_modules/.package-lock.json
	npm --prefix site run --silent build

# Asks the registry for known vulnerabilities in the lockfiles. Development dependencies count, since the applications
# bundle some. The result changes without a commit, so this is for maintainers before a release, and not part of CI.
audit:
	npm audit
	npm --prefix site audit

bench: build
	npm --prefix bench ci --no-audit --no-fund --loglevel=error
	npm run bench -- core

clean:
	rm -rf .joinery-tools coverage node_modules packages/*/dist apps/*/dist examples/*/dist bench/node_modules site/{node_modules,dist,.content}
