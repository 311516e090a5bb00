# Settings of grape-server. `grape-server --print-config` explains all of them.
storage:
  storage_path: /var/lib/grape/database
# Without a key, the server listens only on 127.0.0.1, and every local user has full access.
# service:
#   api_key: a long random text
