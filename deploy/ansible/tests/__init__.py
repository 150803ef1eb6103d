"""Quick tests of the plugins. They need Python and a built checkout, but no Ansible and no root."""
