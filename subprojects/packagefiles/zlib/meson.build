project('grape-zlib', version: '1.3.1', license: 'Zlib')

upstream = 'zlib-1.3.1'
headers = include_directories(upstream, is_system: true)
header_args = ['-DZ_HAVE_UNISTD_H']
sources = []
foreach name : ['adler32', 'crc32', 'deflate', 'gzclose', 'gzlib', 'gzread', 'gzwrite', 'inffast', 'inflate',
                'inftrees', 'trees', 'zutil']
  sources += files(upstream / name + '.c')
endforeach
