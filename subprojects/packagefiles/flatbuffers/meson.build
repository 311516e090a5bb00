project('grape-flatbuffers', version: '23.5.26', license: 'Apache-2.0')

upstream = 'flatbuffers-23.5.26+dfsg'
headers = include_directories(upstream / 'include', is_system: true)

flatc_sources = files('flatc.cc')
foreach name : ['annotated_binary_text_gen', 'binary_annotator', 'code_generators', 'flatc', 'idl_gen_binary',
                'idl_gen_cpp', 'idl_gen_text', 'idl_parser', 'reflection', 'util']
  flatc_sources += files(upstream / 'src' / name + '.cpp')
endforeach
add_languages('cpp', native: true)
# The rest of the build waits for flatc, which then runs for a moment. So it is not optimised.
flatc = executable('flatc', flatc_sources,
  native: true,
  include_directories: [headers, include_directories(upstream / 'src')],
  # musl lacks strtoll_l(), and flatc never sets a locale.
  cpp_args: ['-w', '-O0', '-g0', '-DNDEBUG', '-DFLATBUFFERS_LOCALE_INDEPENDENT=0'],
  override_options: ['cpp_std=gnu++11', 'unity=on', 'unity_size=100', 'b_sanitize=none', 'b_lto=false'],
)
