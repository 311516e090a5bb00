# The engine, as a few units of compilation; docs/design/0026-builds.md explains their sizes. Sets core_dep, which
# includes storage/.
core_libs = storage_libs
foreach folder : ['base', 'payload', 'vector', 'index', 'query', 'where', 'request', 'embed', 'reply', 'rest', 'engine',
    'http_client']
  subdir(folder)
endforeach

core_units = {
  'base': {'sources': base_sources + payload_sources + where_sources, 'needs': [xxhash_dep, yyjson_dep],
    'args': hot_args},
  'graph': {'sources': graph_sources, 'args': hot_args},
  'lists': {'sources': list_sources, 'args': hot_args},
  'dense': {'sources': dense_sources},
  'postings': {'sources': posting_sources, 'needs': utf8proc_dep},
  'query': {'sources': query_sources},
  'request': {'sources': request_sources, 'needs': schema_dep},
  'rest': {'sources': embed_sources + reply_sources + rest_sources, 'needs': schema_dep},
  'http_client': {'sources': http_client_sources},
  'engine_read': {'sources': engine_read_sources, 'args': version_args},
  'engine_write': {'sources': engine_write_sources},
  'engine_upkeep': {'sources': engine_upkeep_sources},
  'engine_archive': {'sources': engine_archive_sources, 'args': cold_args},
}
foreach name, parts : core_units
  core_libs += static_library('grape_' + name, parts['sources'],
    cpp_args: parts.get('args', []), dependencies: parts.get('needs', []), kwargs: library_unit)
endforeach
core_dep = declare_dependency(link_with: core_libs, include_directories: root_inc,
  dependencies: [system_libs, schema_dep, leveldb_dep])
