# Generates C++ headers from the FlatBuffers schemas with flatc, in the build folder. Include them as
# "schema/request_generated.h".
schema_sources = []
foreach name : ['common', 'request', 'reply', 'record', 'record_0_1']
  schema_sources += custom_target('schema_' + name,
    input: name + '.fbs',
    output: name + '_generated.h',
    depend_files: files('common.fbs'),
    command: [flatc, '--cpp', '--scoped-enums', '--require-explicit-ids',
              '-I', meson.current_source_dir(), '-o', meson.current_build_dir(), '@INPUT@'],
  )
endforeach
# Installed for programs that send requests as FlatBuffers.
if not meson.is_subproject()
  install_data('common.fbs', 'request.fbs', 'reply.fbs', install_dir: get_option('datadir') / 'grape' / 'schema')
endif
schema_dep = declare_dependency(sources: schema_sources, include_directories: root_inc, dependencies: flatbuffers_dep)
