#!/usr/bin/env bash
# Writes the API of a release into a folder with its version: write.sh TREE, with the built tree of that release. Needs buf.
set -euo pipefail
tree=$(realpath "$1")
here=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
version=$(sed -n 's|^  <version>\(.*\)</version>|\1|p' "$tree/pom.xml")
out=$here/$version
mkdir -p "$out"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

for module in coordinator-{client,client-shaded,spring-boot-starter,test}; do
    mkdir "$work/$module"
    (cd "$work/$module" && jar --extract --file "$tree/$module/target/$module-$version.jar" dev/coordinator)
    rm -rf "$work/$module"/dev/coordinator/*/shaded
    jar --create --no-manifest --date 2026-01-01T00:00:00Z --file "$out/$module.jar" -C "$work/$module" dev
done
(cd "$tree/coordinator-proto" && buf build src/main/protobuf --exclude-source-info --output "$out/protos.binpb")
