project('grape-lz4', version: '1.10.0', license: 'BSD-2-Clause')

upstream = 'lz4-1.10.0/lib'
# Its folder also has an old xxhash.h, which would hide the right one.
configure_file(input: upstream / 'lz4.h', output: 'lz4.h', copy: true)
headers = include_directories('.', is_system: true)
# Otherwise its functions would be visible outside the library.
header_args = ['-DLZ4LIB_VISIBILITY=']
sources = files(upstream / 'lz4.c')
