# The simulator of clusters. Each run of the test uses new seeds, and prints them.
simulate = executable('simulate', 'oracle.cc', 'scenario.cc', 'simulate.cc', 'world.cc',
  include_directories: root_inc,
  dependencies: cluster_dep,
  implicit_include_directories: false,
)
test('simulation', simulate, args: ['0', '20', '5'], suite: 'server', timeout: 300)
