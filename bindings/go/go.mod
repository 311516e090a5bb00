module github.com/grapedb/grape/bindings/go

go 1.27

require github.com/google/flatbuffers v26.12.11+incompatible
