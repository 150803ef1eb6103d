# Used by ./build. The navigation isn't listed here: hooks.py takes it from the index, docs/README.md.
site_name: Coordinator
docs_dir: ../../docs
site_dir: ../../target/manual

# With these three, the site and its search also work from a folder, without a server and without a network.
use_directory_urls: false
theme:
  name: null
  custom_dir: theme
  search_index_only: true
plugins: [search]

hooks: [hooks.py]
