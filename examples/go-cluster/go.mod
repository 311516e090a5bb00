module example/cluster

go 1.24

require github.com/grapedb/grape/bindings/go v0.0.0

require github.com/google/flatbuffers v23.5.26+incompatible // indirect

replace github.com/grapedb/grape/bindings/go => ../../bindings/go
