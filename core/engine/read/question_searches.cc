#include "core/engine/read/question_searches.h"

#include "core/engine/snapshot/collection.h"

namespace grape::engine::read {

base::Result<std::string> TextIndexes::default_field(const request::FieldPath& at) const {
    const base::JsonValue* named = metadata.find("text_field");
    if (named != nullptr && named->is(base::JsonKind::string)) {
        const std::string& name = named->as_string();
        for (const std::string& path : {name, base::cat("\"", name, "\"")}) {
            if (tokenizers.contains(path)) return path;
        }
    }
    if (tokenizers.size() == 1) return tokenizers.begin()->first;
    return base::Status::make_invalid(
        at.say(tokenizers.empty() ? "no field has a text index; create an index of type text"
                                  : "is required, because several fields have a text index"));
}

TextIndexes text_indexes_of(const snapshot::Collection& collection) {
    TextIndexes out{collection.config().metadata};
    for (const snapshot::Collection::Field& each : collection.fields()) {
        if (each.type.kind == index::field::FieldKind::text)
            out.tokenizers.emplace(each.path.to_string(), each.type.tokenizer);
    }
    return out;
}

base::Result<TextIndexes> text_indexes_of(const reply::CollectionInfo& info) {
    TextIndexes out{info.config.metadata};
    for (const reply::CollectionInfo::FieldInfo& each : info.fields) {
        if (each.schema.kind != index::field::FieldKind::text) continue;
        GRAPE_ASSIGN(out.tokenizers[each.path], index::text::Tokenizer::make(each.schema.text));
    }
    return out;
}

}  // namespace grape::engine::read
