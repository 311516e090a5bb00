# Runs the tests of packages that use Qdrant's Python client.
tests_here = {
  'langchain-qdrant': files('langchain-qdrant/test_vector_store.py', 'langchain-qdrant/test_grape_store.py',
                            'test_documentation.py'),
  'qdrant-haystack': files('test_documentation.py'),
}
foreach package, more : tests_here
  test(package, find_program('python3'),
    args: ['-B', files('frameworks_test.py'), package_parent, package, more],
    depends: [package_lib, package_module, package_files],
    suite: ['integration', 'slow', 'extra', 'release'], timeout: 150)
endforeach
