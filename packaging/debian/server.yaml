# Settings of grape-server. `grape-server --print-config` explains all of them.
storage:
  storage_path: /var/lib/grape/database
service:
  # For other machines, set 0.0.0.0 and a key. Without a key, every local user has full access.
  host: 127.0.0.1
  # api_key: a long random text
# For a node of a cluster, also set storage_path to a new directory, such as /var/lib/grape/node.
# cluster:
#   bootstrap: db1,db2,db3
#   token: another long random text, the same on all nodes
