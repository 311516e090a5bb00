project('grape-snappy', version: '1.2.2', license: 'BSD-3-Clause')

upstream = 'snappy-1.2.2'
configure_file(input: upstream / 'snappy-stubs-public.h.in', output: 'snappy-stubs-public.h', format: 'cmake',
  configuration: {
    'HAVE_SYS_UIO_H_01': 0, 'PROJECT_VERSION_MAJOR': 1, 'PROJECT_VERSION_MINOR': 2, 'PROJECT_VERSION_PATCH': 2,
  },
)
headers = include_directories('.', upstream, is_system: true)
sources = files(upstream / 'snappy.cc', upstream / 'snappy-sinksource.cc', upstream / 'snappy-stubs-internal.cc')
is_one_unit = true
args = ['-DHAVE_ATTRIBUTE_ALWAYS_INLINE', '-DHAVE_BUILTIN_CTZ', '-DHAVE_BUILTIN_EXPECT']
if host_machine.endian() == 'big'
  args += '-DSNAPPY_IS_BIG_ENDIAN'
endif
