#include "core/engine/snapshot/collection.h"

#include <algorithm>

#include "core/request/field_schema.h"
#include "core/request/quantization.h"
#include "core/vector/convert.h"

namespace grape::engine::snapshot {
namespace {

base::Result<index::field::FieldType> type_of(const request::FieldSchema& schema) {
    index::field::FieldType type;
    type.nested_bytes = schema.nested ? schema.nested->size() : 0;
    type.kind = schema.kind;
    if (schema.kind == index::field::FieldKind::text) {
        type.phrase_matching = schema.text.phrase_matching;
        GRAPE_ASSIGN(type.tokenizer, index::text::Tokenizer::make(schema.text));
    }
    return type;
}

base::Result<Collection::Field> read_field(const storage::FieldRecord& record) {
    Collection::Field out;
    out.number = record.number;
    GRAPE_ASSIGN(out.path, payload::JsonPath::parse(record.path, "path"));
    GRAPE_TRY(payload::validate_payload(record.schema));
    const base::JsonValue schema = payload::decode_payload(payload::PayloadView(record.schema));
    GRAPE_ASSIGN(out.schema, request::read_field_schema(schema, "schema"));
    out.schema.automatic = record.automatic;
    GRAPE_ASSIGN(out.type, type_of(out.schema));
    return out;
}

// The name of the member that says whether the unnamed vector was given in an object.
constexpr std::string_view kInObject = "in_object";

// Calls visit(name, setting) for each setting that is stored as it was given.
template <typename Config, typename Visit>
void for_each_setting(Config& config, const Visit& visit) {
    visit("hnsw_config", config.hnsw_config);
    visit("optimizers_config", config.optimizers_config);
    visit("wal_config", config.wal_config);
    visit("quantization_config", config.quantization_config);
    visit("strict_mode_config", config.strict_mode_config);
    visit("qdrant_settings", config.qdrant_settings);
}

std::optional<base::JsonValue> decode_setting(const std::string& stored) {
    if (stored.empty()) return std::nullopt;
    return payload::decode_payload(payload::PayloadView(stored));
}

void decode_settings(const std::string& stored, request::CollectionConfig& config) {
    if (stored.empty()) return;
    const base::JsonValue settings = payload::decode_payload(payload::PayloadView(stored));
    for_each_setting(config, [&](std::string_view name, std::optional<base::JsonValue>& setting) {
        if (const base::JsonValue* found = settings.find(name)) setting = *found;
    });
    if (const base::JsonValue* recall = settings.find("recall"); recall && recall->is_number()) {
        config.recall = static_cast<float>(std::clamp(recall->as_real(), 0.0, 1.0));
    }
    if (const base::JsonValue* bytes = settings.find("result_cache_bytes")) {
        config.result_cache_bytes = static_cast<uint32_t>(bytes->as_unsigned());
    }
    if (settings.find("small") != nullptr) config.is_small = true;
    const base::JsonValue* const index = settings.find("vector_index");
    for (size_t i = 0; i < std::size(request::kVectorIndexNames); ++i) {
        if (index != nullptr && index->is(base::JsonKind::string) &&
            index->as_string() == request::kVectorIndexNames[i]) {
            config.vector_index = static_cast<request::VectorIndex>(i);
        }
    }
    for (request::VectorParams& each : config.vectors) {
        each.in_object = each.name.empty() && settings.find(kInObject) != nullptr;
    }
}

// An unknown setting has no effect.
vector::codes::Packing packing_of(const request::VectorParams& vector,
                                  const request::CollectionConfig& config) {
    if (vector.distance == vector::Distance::hamming) return vector::codes::Packing::none;
    const std::optional<base::JsonValue>& given =
        vector.quantization_config ? vector.quantization_config : config.quantization_config;
    if (!given) {
        const base::JsonValue* type =
            vector.qdrant_settings ? vector.qdrant_settings->find("datatype") : nullptr;
        // Earlier versions stored floats, and kept only the name of the type.
        const bool has_4_bits = vector.datatype == vector::Datatype::turbo4 ||
                                (type != nullptr && type->as_string() == "turbo4");
        return has_4_bits ? vector::codes::Packing::bits4 : vector::codes::Packing::none;
    }
    const base::Result<vector::codes::Packing> read = request::read_quantization(*given, {});
    return read.ok() ? *read : vector::codes::Packing::none;
}

// Only the REST API checks these settings, so anything but a whole number counts as missing.
std::optional<uint64_t> number_in(const base::JsonValue* settings, std::string_view name) {
    const base::JsonValue* value = settings == nullptr ? nullptr : settings->find(name);
    if (value == nullptr || !value->is_integer() || value->as_real() < 0) return std::nullopt;
    return value->as_unsigned();
}

Collection::GraphScope graph_scope_of(const request::VectorParams& vector,
                                      const request::CollectionConfig& config) {
    const auto setting = [&](std::string_view name) {
        const std::optional<uint64_t> own = number_in(
            vector.qdrant_settings ? vector.qdrant_settings->find("hnsw_config") : nullptr, name);
        return own ? own : number_in(config.hnsw_config ? &*config.hnsw_config : nullptr, name);
    };
    using Scope = Collection::GraphScope;
    if (setting("m") != 0) return Scope::all_points;
    return setting("payload_m").value_or(0) != 0 ? Scope::tenants : Scope::none;
}

}  // namespace

std::string encode_settings(const request::CollectionConfig& config) {
    base::JsonValue out = base::JsonValue::make_object();
    for_each_setting(config, [&out](std::string_view name, const auto& setting) {
        if (setting) out.members().emplace_back(name, *setting);
    });
    if (config.recall)
        out.members().emplace_back("recall", base::JsonValue::of_real(*config.recall));
    if (config.vector_index.value_or(request::VectorIndex::automatic) !=
        request::VectorIndex::automatic) {
        const std::string name(
            request::kVectorIndexNames[static_cast<size_t>(*config.vector_index)]);
        out.members().emplace_back("vector_index", base::JsonValue::of_string(name));
    }
    if (const uint32_t bytes = config.result_cache_bytes.value_or(0); bytes != 0)
        out.members().emplace_back("result_cache_bytes", base::JsonValue::of_unsigned(bytes));
    if (config.is_small == true) out.members().emplace_back("small", base::JsonValue::of(true));
    for (const request::VectorParams& each : config.vectors) {
        if (each.in_object) out.members().emplace_back(kInObject, base::JsonValue::of(true));
    }
    return out.members().empty() ? std::string() : payload::encode_payload_value(out);
}

base::Result<std::shared_ptr<const Collection>> Collection::make(storage::CollectionRecord record) {
    std::shared_ptr<Collection> out(new Collection(std::move(record)));
    GRAPE_TRY(out->read_settings());
    for (const storage::FieldRecord& each : out->record_.fields) {
        base::Result<Field> field = read_field(each);
        if (!field.ok()) {
            // A stemmer that this build lacks is no damage: another build can open the database.
            const bool is_intact = field.status().code() == base::Code::unsupported;
            return base::Status(is_intact ? base::Code::unsupported : base::Code::corrupt,
                                base::cat("collection '", out->name(), "': payload index of '",
                                          each.path, "': ", field.status().message()));
        }
        out->fields_.push_back(std::move(field).value());
    }
    if (!out->record_.ttl_field.empty()) {
        const auto path = payload::JsonPath::parse(out->record_.ttl_field, "ttl_field");
        if (path.ok()) out->ttl_field_ = out->find_field(*path);
    }
    return std::shared_ptr<const Collection>(std::move(out));
}

base::Status Collection::read_settings() {
    const auto check = [](const std::string& stored) {
        return stored.empty() ? base::Status() : payload::validate_payload(stored);
    };
    GRAPE_TRY(check(record_.settings));
    for (const storage::VectorRecord& each : record_.vectors) {
        GRAPE_TRY(check(each.quantization));
        GRAPE_TRY(check(each.qdrant_settings));
    }
    const request::CollectionConfig given = config();
    graphs_.resize(vectors());
    for (const request::VectorParams& each : given.vectors) {
        graphs_[*find_vector(each.name)] = {packing_of(each, given), graph_scope_of(each, given)};
    }
    recall_ = given.recall.value_or(0);
    if (given.qdrant_settings) shard_keys_ = request::shard_keys_in(*given.qdrant_settings);
    vector_index_ = given.vector_index.value_or(request::VectorIndex::automatic);
    is_small_ = given.is_small.value_or(false);
    if (is_small_ && vector_index_ == request::VectorIndex::automatic)
        vector_index_ = request::VectorIndex::partitions;
    if (given.result_cache_bytes)
        result_cache_ = std::make_unique<ResultCache>(*given.result_cache_bytes);
    if (given.optimizers_config) {
        indexing_threshold_kib_ = number_in(&*given.optimizers_config, "indexing_threshold");
    }
    if (!given.strict_mode_config) return {};
    const base::Result<request::StrictMode> mode =
        request::read_strict_mode(*given.strict_mode_config);
    if (!mode.ok()) {
        return base::Status::make_corrupt("collection '", name(), "': ", mode.status().message());
    }
    if (mode->enabled) strict_mode_ = std::make_unique<const request::StrictMode>(*mode);
    return {};
}

const Collection::Field* Collection::tenant_field() const {
    const auto found = std::ranges::find_if(
        fields_, [](const Field& field) { return field.schema.is_tenant.value_or(false); });
    return found == fields_.end() ? nullptr : &*found;
}

const Collection::Field* Collection::field_of_number(uint32_t number) const {
    for (const Field& each : fields_) {
        if (each.number == number) return &each;
    }
    return nullptr;
}

const Collection::Field* Collection::find_field(const payload::JsonPath& path) const {
    if (fields_.empty()) return nullptr;
    const std::string wanted = path.to_string();
    for (size_t i = 0; i < fields_.size(); ++i) {
        if (record_.fields[i].path == wanted) return &fields_[i];
    }
    return nullptr;
}

std::optional<uint32_t> Collection::find_vector(std::string_view name) const {
    for (uint32_t number = 0; number < vectors(); ++number) {
        if (vector(number).name == name) return number;
    }
    return std::nullopt;
}

std::optional<uint32_t> Collection::number_of_vector(uint32_t id) const {
    for (uint32_t number = 0; number < vectors(); ++number) {
        if (vector(number).id == id) return number;
    }
    return std::nullopt;
}

std::vector<uint32_t> Collection::vector_ids() const {
    std::vector<uint32_t> out;
    for (const storage::VectorRecord& vector : record_.vectors) out.push_back(vector.id);
    return out;
}

base::Result<uint32_t> Collection::require_vector(std::string_view name,
                                                  std::string_view field) const {
    if (const auto number = find_vector(name)) return *number;
    std::string known;
    for (const storage::VectorRecord& vector : record_.vectors) {
        known += base::cat(known.empty() ? "" : ", ", "'", vector.name, "'");
    }
    return base::Status::make_invalid(field, ": collection '", record_.name,
                                      "' has no vector named '", name,
                                      "'; available: ", known.empty() ? std::string("none") : known)
        .because(base::Reason::no_vector, name);
}

storage::Placement Collection::side_placement() const {
    const bool cold =
        vectors() != 0 && std::all_of(record_.vectors.begin(), record_.vectors.end(),
                                      [](const storage::VectorRecord& vector) {
                                          return vector.placement == storage::Placement::cold;
                                      });
    return cold ? storage::Placement::cold : storage::Placement::cached;
}

index::VectorShape Collection::vector_shape(uint32_t vector) const {
    const storage::VectorRecord& record = record_.vectors[vector];
    return {record.id, record.kind, record.datatype, record.size};
}

bool Collection::rounds(uint32_t vector) const {
    return is_small_ && vector_shape(vector).can_round();
}

index::FlatShape Collection::flat_shape(uint32_t vector) const {
    const storage::VectorRecord& record = record_.vectors[vector];
    return {record.datatype, record.distance, record.size};
}

index::dense::Settings Collection::index_settings(uint32_t vector) const {
    using Settings = index::dense::Settings;
    static_assert(static_cast<Settings::Method>(request::VectorIndex::partitions) ==
                  Settings::Method::partitions);
    const storage::VectorRecord& record = record_.vectors[vector];
    const Field* const tenants = tenant_field();
    return {record.name,
            record.id,
            record.kind,
            flat_shape(vector),
            record.placement,
            graphs_[vector].packing,
            static_cast<Settings::Method>(vector_index_),
            graph_scope(vector) == GraphScope::none,
            recall_,
            indexing_threshold_kib_,
            tenants != nullptr ? tenants->number : Settings::no_field,
            is_small_};
}

request::CollectionConfig Collection::config() const {
    request::CollectionConfig out;
    for (const storage::VectorRecord& vector : record_.vectors) {
        if (vector.kind == vector::VectorKind::sparse) {
            out.sparse_vectors.push_back(
                {vector.name, vector.idf, vector.model, decode_setting(vector.qdrant_settings)});
        } else {
            out.vectors.push_back({vector.name, vector.size, vector.distance, vector.datatype,
                                   vector.placement, vector.kind == vector::VectorKind::multi,
                                   false, vector.model, decode_setting(vector.quantization),
                                   decode_setting(vector.qdrant_settings)});
        }
    }
    const auto by_name = [](const auto& a, const auto& b) { return a.name < b.name; };
    std::sort(out.vectors.begin(), out.vectors.end(), by_name);
    std::sort(out.sparse_vectors.begin(), out.sparse_vectors.end(), by_name);
    decode_settings(record_.settings, out);
    out.ttl_field = record_.ttl_field;
    out.change_feed_commits = record_.change_feed_commits;
    if (!record_.metadata.empty()) {
        out.metadata = payload::decode_payload(payload::PayloadView(record_.metadata));
    }
    return out;
}

bool Collection::has_zero_with_cosine(uint32_t number, base::Bytes stored) const {
    const storage::VectorRecord& record = vector(number);
    if (record.distance != vector::Distance::cosine) return false;
    const size_t row_bytes = vector::row_bytes(record.datatype, record.size);
    for (size_t at = 0; at + row_bytes <= stored.size(); at += row_bytes) {
        if (vector::is_zero(stored.data() + at, record.datatype, record.size)) return true;
    }
    return false;
}

}  // namespace grape::engine::snapshot
