index_field_lib = static_library('grape_index_field',
  'bitset_cache.cc', 'field_entries.cc', 'field_key.cc', 'field_layout.cc', 'field_lookup.cc',
  'field_memory_segment.cc', 'field_merge.cc', 'field_overlay.cc', 'field_scan.cc', 'field_section.cc',
  'field_segment.cc', 'field_segment_find.cc', 'field_values.cc', 'field_verify.cc',
  'field_writer.cc', 'geo.cc', 'row_bitset.cc', 'text_totals.cc', 'token_postings.cc', 'uuid_spellings.cc', 'z_order.cc',
  include_directories: root_inc,
  dependencies: [base_dep, payload_dep, index_text_dep],
  implicit_include_directories: false,
  gnu_symbol_visibility: 'hidden', pic: true,
)
index_field_dep = declare_dependency(link_with: index_field_lib, include_directories: root_inc,
  dependencies: [base_dep, payload_dep, index_text_dep])
