tenant_lib = static_library('grape_tenant',
  'tenant_builder.cc', 'tenant_index.cc', 'tenant_search.cc',
  include_directories: root_inc,
  dependencies: [base_dep, vector_dep, index_dep, partition_dep],
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)
tenant_dep = declare_dependency(link_with: tenant_lib, dependencies: [base_dep, vector_dep, index_dep, partition_dep])
