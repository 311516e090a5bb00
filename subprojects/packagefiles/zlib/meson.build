project('grape-zlib', version: '1.2.13', license: 'Zlib')

upstream = 'zlib-1.2.13.dfsg'
headers = include_directories(upstream, is_system: true)
header_args = ['-DZ_HAVE_UNISTD_H']
# Otherwise this version takes macOS for the Mac OS that had no fdopen().
args = ['-Dfdopen=fdopen']
sources = []
foreach name : ['adler32', 'crc32', 'deflate', 'gzclose', 'gzlib', 'gzread', 'gzwrite', 'inffast', 'inflate',
                'inftrees', 'trees', 'zutil']
  sources += files(upstream / name + '.c')
endforeach
