module example/cluster

go 1.27

require github.com/grapedb/grape/bindings/go v0.0.0

require github.com/google/flatbuffers v26.12.11+incompatible // indirect

replace github.com/grapedb/grape/bindings/go => ../../bindings/go
