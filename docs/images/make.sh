#!/usr/bin/env bash
# Makes the screenshots in this folder from a real failover in a cluster of three nodes, in about two minutes after the
# build. Needs chromium, chromedriver, pngquant and the font Inter (Debian: chromium-driver pngquant fonts-inter).
# Pictures of all other pages stay in coordinator-system-tests/target/screenshots.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

[[ ${1:-} == --no-run ]] ||
    mvn -B verify -Dtools=required -Plong -Drun=screenshots -pl coordinator-system-tests -am

for name in failover-{light,dark}{,-narrow} overview-light node-down-dark; do
    pngquant --force --strip --nofs --output "docs/images/console-$name.png" \
        "coordinator-system-tests/target/screenshots/$name.png"
done
