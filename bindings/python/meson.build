# The Python package, which is built and installed as a folder `grapedb` with its own libgrape.so and the
# command `grape`. The build folder has the same layout, so that tests can import the package from there.
python = import('python').find_installation(pure: false)
fs = import('fs')
make_async = files('make_async.py')
native_sources = files('native/blobs.cc', 'native/buffer.cc', 'native/database.cc', 'native/module.cc',
  'native/points.cc', 'native/search.cc')
install_data('grapedb_command.py', install_dir: python.get_install_dir(), install_tag: 'python-runtime')
package_parent = meson.current_build_dir()
subdir('grapedb')
