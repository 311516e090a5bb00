#include "net/server/grpc/schema.h"

#include <google/protobuf/descriptor.pb.h>

#include <cctype>

#include "core/base/check.h"

namespace grape::net::server::grpc {

// The compiled files of proto/, which meson.build embeds.
extern const std::string_view kDescriptorSet;

namespace {

// Returns the word of the REST API for a value such as BestScore: best_score.
std::string word_of(const protobuf::EnumValueDescriptor& value) {
    std::string_view name = value.name();
    const std::string& type = value.type()->name();
    if (name.find("Unknown") != name.npos || (type == "Datatype" && name == "Default")) return "";
    if (type == "Distance" || type == "ReplicaState") return std::string(name);
    if (name.starts_with(type)) name.remove_prefix(type.size());
    std::string word;
    for (size_t i = 0; i < name.size(); ++i) {
        if (i > 0 && std::isupper(name[i]) != 0 && std::islower(name[i - 1]) != 0) word += '_';
        word += static_cast<char>(std::tolower(name[i]));
    }
    return word;
}

class Schema {
  public:
    Schema() {
        protobuf::FileDescriptorSet files;
        files.ParseFromArray(kDescriptorSet.data(), static_cast<int>(kDescriptorSet.size()));
        for (const protobuf::FileDescriptorProto& each : files.file()) {
            const protobuf::FileDescriptor* file = pool.BuildFile(each);
            for (int i = 0; i < file->message_type_count(); ++i) add(file->message_type(i));
        }
        for (const std::string& name : names_in_rules()) {
            GRAPE_DCHECK(pool.FindFileContainingSymbol(name) != nullptr);
        }
    }

    protobuf::DescriptorPool pool;
    std::map<const protobuf::Descriptor*, MessageForm> forms;

  private:
    const MessageForm* add(const protobuf::Descriptor* type) {
        const auto [place, is_new] = forms.try_emplace(type);
        MessageForm& form = place->second;
        if (!is_new) return &form;
        form.type = type;
        form.is_choice = type->real_oneof_decl_count() == 1 &&
                         type->oneof_decl(0)->field_count() == type->field_count();
        form.refuses_unknown = type->file()->name() == "qdrant_common.proto" ||
                               type->full_name().starts_with("qdrant.StrictMode");
        form.adapters = adapters_of(type->full_name());
        for (int i = 0; i < type->field_count(); ++i) form.fields.push_back(add(type->field(i)));
        return &form;
    }

    FieldForm add(const protobuf::FieldDescriptor* field) {
        FieldForm form;
        form.field = field;
        form.has_default = field->is_repeated() || !field->has_presence();
        form.name = json_name(field->containing_type()->full_name(), field->name());
        form.is_vector =
            field->is_repeated() && field->type() == protobuf::FieldDescriptor::TYPE_FLOAT &&
            (field->name() == "data" || field->name() == "vector" || field->name() == "values");
        if (field->message_type() != nullptr) form.message = add(field->message_type());
        const protobuf::EnumDescriptor* values = field->enum_type();
        for (int i = 0; values != nullptr && i < values->value_count(); ++i) {
            form.words[values->value(i)->number()] = word_of(*values->value(i));
        }
        return form;
    }
};

const Schema& schema() {
    static const Schema kSchema;
    return kSchema;
}

}  // namespace

const protobuf::DescriptorPool& descriptors() {
    return schema().pool;
}

const MessageForm& form_of(const protobuf::Descriptor* type) {
    return schema().forms.at(type);
}

}  // namespace grape::net::server::grpc
