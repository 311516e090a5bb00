where_lib = static_library('grape_where', 'expression.cc', 'scanner.cc',
  include_directories: root_inc,
  dependencies: base_dep,
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)
where_dep = declare_dependency(link_with: where_lib, dependencies: base_dep)
