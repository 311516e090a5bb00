#include "net/server/grpc/reflection.h"

#include <google/protobuf/descriptor.pb.h>

#include <set>

#include "net/server/grpc/schema.h"
#include "net/server/grpc/wire.h"

namespace grape::net::server::grpc {

namespace {

// Fields of ServerReflectionRequest and ServerReflectionResponse.
constexpr int kFileByName = 3, kFileOfSymbol = 4, kListServices = 7;
constexpr int kOriginalRequest = 2, kFiles = 4, kServices = 6, kError = 7;
constexpr uint64_t kNotFound = 5;

constexpr std::string_view kServiceNames[] = {"qdrant.Collections", "qdrant.Points",
                                              "qdrant.Snapshots", "qdrant.Qdrant",
                                              "grpc.health.v1.Health"};

// Writes the file and all that it imports.
void write_files(const protobuf::FileDescriptor* file,
                 std::set<const protobuf::FileDescriptor*>& written, WireWriter& out) {
    if (!written.insert(file).second) return;
    protobuf::FileDescriptorProto description;
    file->CopyTo(&description);
    out.bytes(1, description.SerializeAsString());
    for (int i = 0; i < file->dependency_count(); ++i) {
        write_files(file->dependency(i), written, out);
    }
}

// Returns false if there is no answer.
bool write_answer(const WireField& question, WireWriter& out) {
    if (question.number == kListServices) {
        out.nested(kServices, [&] {
            for (const std::string_view name : kServiceNames) {
                out.nested(1, [&] { out.bytes(1, name); });
            }
        });
        return true;
    }
    const std::string name(question.bytes);
    const protobuf::FileDescriptor* file =
        question.number == kFileByName     ? descriptors().FindFileByName(name)
        : question.number == kFileOfSymbol ? descriptors().FindFileContainingSymbol(name)
                                           : nullptr;
    if (file == nullptr) return false;
    std::set<const protobuf::FileDescriptor*> written;
    out.nested(kFiles, [&] { write_files(file, written, out); });
    return true;
}

}  // namespace

std::string reflect(std::string_view request) {
    WireWriter out;
    out.bytes(kOriginalRequest, request);
    while (const std::optional<WireField> field = take_field(request)) {
        if (write_answer(*field, out)) return out.take_frame();
    }
    out.nested(kError, [&] {
        out.varint(1, kNotFound);
        out.bytes(2, "not found");
    });
    return out.take_frame();
}

}  // namespace grape::net::server::grpc
