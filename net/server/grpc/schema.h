// Describes how each message in proto/ maps to the JSON of the REST API. Most fields have the same
// name in both; rules.cc lists the exceptions.
// Thread-safe: constant after the first use.
#pragma once

#include <google/protobuf/descriptor.h>

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "net/server/grpc/rules.h"

namespace grape::net::server::grpc {

namespace protobuf = google::protobuf;

struct MessageForm;

struct FieldForm {
    const protobuf::FieldDescriptor* field = nullptr;
    const MessageForm* message = nullptr;  // the type of the field, if that is a message
    std::string_view name;                 // in JSON, or one of the special names in rules.h
    std::map<int, std::string> words;      // of an enum; "" if the value means "not set"
    bool is_vector = false;                // its floats need not become values of the tree
    bool has_default = true;  // a value if it is missing, as for lists and most numbers
};

struct MessageForm {
    const protobuf::Descriptor* type = nullptr;
    std::vector<FieldForm> fields;  // in the order of `type`
    bool is_choice = false;         // consists of one `oneof`
    // A part of a filter or of strict mode. Ignoring an unknown field could make a deletion match
    // more points, or leave a collection without a limit.
    bool refuses_unknown = false;
    Adapters adapters;
};

const protobuf::DescriptorPool& descriptors();
const MessageForm& form_of(const protobuf::Descriptor* type);

}  // namespace grape::net::server::grpc
