# Lint, format and breaking-change settings for the protos. The modules need no network: the second one is what the
# build unpacks from proto-google-common-protos. From this directory, after `mvn generate-resources`:
#
#   npx --yes @bufbuild/buf@1.75.0 lint
version: v2
modules:
  - path: src/main/protobuf
  - path: target/imported-protos
    lint:
      ignore:
        - target/imported-protos
    breaking:
      ignore:
        - target/imported-protos
lint:
  use:
    - STANDARD
breaking:
  use:
    - FILE
