project('grape-lz4', version: '1.9.4', license: 'BSD-2-Clause')

upstream = 'lz4-1.9.4/lib'
headers = include_directories(upstream, is_system: true)
# Otherwise its functions would be visible outside the library.
header_args = ['-DLZ4LIB_VISIBILITY=']
sources = files(upstream / 'lz4.c')
