// Runs the cases with grape.hpp: the simple calls where they accept the arguments of a step, and
// JSON requests for everything else. Filters are built with Field and Filter. Asynchronous cases
// use Database::submit_json().
#include <cstdlib>
#include <future>
#include <grape.hpp>
#include <map>
#include <memory>

#include "tests/conformance/cases.h"
#include "tests/conformance/cpp_support.h"

namespace grape::conformance {
namespace {

std::vector<Database> databases;  // those that the case has opened
std::map<std::string, Transaction> transactions;
bool is_asynchronous;

Database& db() {
    return databases.back();
}

void append_floats(json_object* list, std::vector<float>& out) {
    for (json_object* each : elements(list)) {
        out.push_back(static_cast<float>(json_object_get_double(each)));
    }
}

// --- results ---

// Returns whether the call succeeded.
template <typename T>
bool succeeded(const Result<T>& result, outcome& out) {
    if (CALL(result, ok)) return true;
    const Error& error = CALL(result, error);
    out.error.status = error.status;
    out.error.detail = error.detail;
    error.message.copy(out.error.message, sizeof(out.error.message) - 1);
    return false;
}

void set_result(outcome& out, json_object* result) {
    out.result = result;
    out.has_result = 1;
}

// --- simple calls; they return false if they do not support the arguments ---

// Reads the settings of a vector: its size and distance. Returns false if there are others.
bool read_params(json_object* params, std::uint32_t& dim, Distance& distance) {
    static const char* const kParams[] = {"size", "distance", nullptr};
    static const std::map<std::string, Distance> kDistances = {{"Cosine", Distance::cosine},
                                                               {"Dot", Distance::dot},
                                                               {"Euclid", Distance::euclid},
                                                               {"Manhattan", Distance::manhattan},
                                                               {"Hamming", Distance::hamming}};
    json_object* size = member(params, "size");
    const auto found = kDistances.find(text_of(member(params, "distance")));
    if (!has_only(params, kParams) || found == kDistances.end() ||
        !json_object_is_type(size, json_type_int) || json_object_get_int64(size) < 0) {
        return false;
    }
    dim = static_cast<std::uint32_t>(json_object_get_int64(size));
    distance = found->second;
    return true;
}

bool create_collection(const std::string& name, json_object* arguments, outcome& out) {
    static const char* const kMembers[] = {"collection_name", "vectors", "if_not_exists", nullptr};
    std::uint32_t dim = 0;
    Distance distance = Distance::cosine;
    if (!has_only(arguments, kMembers) ||
        !read_params(member(arguments, "vectors"), dim, distance)) {
        return false;
    }
    const bool may_exist = json_object_get_boolean(member(arguments, "if_not_exists")) != 0;
    const std::uint32_t flags = may_exist ? if_not_exists : std::uint32_t{0};
    succeeded(CALL(db(), create_collection, name, dim, distance, flags), out);
    return true;
}

bool delete_collection(const std::string& name, json_object*, outcome& out) {
    const Status status = CALL(db(), delete_collection, name);
    const bool existed = status.error().status != GRAPE_E_NOT_FOUND;
    if (existed && !succeeded(status, out)) return true;
    set_result(out, json_object_new_boolean(existed));
    return true;
}

bool create_vector(const std::string& name, json_object* arguments, outcome& out) {
    static const char* const kMembers[] = {"collection_name", "vector_name", "dense", nullptr};
    std::uint32_t dim = 0;
    Distance distance = Distance::cosine;
    if (!has_only(arguments, kMembers) || !read_params(member(arguments, "dense"), dim, distance)) {
        return false;
    }
    const std::string vector = text_of(member(arguments, "vector_name"));
    succeeded(CALL(db(), create_vector, name, vector, dim, distance), out);
    return true;
}

bool delete_vector(const std::string& name, json_object* arguments, outcome& out) {
    const std::string vector = text_of(member(arguments, "vector_name"));
    succeeded(CALL(db(), delete_vector, name, vector), out);
    return true;
}

bool upsert(const std::string& name, json_object* arguments, outcome& out) {
    static const char* const kMembers[] = {"collection_name", "batch", nullptr};
    static const char* const kColumns[] = {"ids", "vectors", "payloads", nullptr};
    json_object* batch = member(arguments, "batch");
    if (batch == nullptr || !has_only(arguments, kMembers) || !has_only(batch, kColumns) ||
        !is_id_list(member(batch, "ids")) ||
        !json_object_is_type(member(batch, "vectors"), json_type_array)) {
        return false;
    }
    std::vector<float> vectors;
    std::size_t dim = 0;
    for (json_object* each : elements(member(batch, "vectors"))) {
        if (!is_number_list(each)) return false;
        if (dim != 0 && json_object_array_length(each) != dim) return false;
        dim = json_object_array_length(each);
        append_floats(each, vectors);
    }
    std::vector<std::string> payloads;
    if (json_object* column = member(batch, "payloads")) {
        for (json_object* each : elements(column)) {
            payloads.push_back(each == nullptr ? "{}" : json_text(each));
        }
    }
    succeeded(CALL(db(), upsert, name, read_ids(member(batch, "ids")), vectors,
                   static_cast<std::uint32_t>(dim), payloads),
              out);
    return true;
}

bool search(const std::string& name, json_object* arguments, outcome& out) {
    static const char* const kMembers[] = {"collection_name", "query",        "limit",
                                           "filter",          "with_payload", nullptr};
    json_object* query = member(arguments, "query");
    json_object* limit = member(arguments, "limit");
    json_object* with_payload = member(arguments, "with_payload");
    if (!has_only(arguments, kMembers) || !is_number_list(query) ||
        json_object_get_int64(limit) < 0 || json_object_get_int64(limit) > 1000000 ||
        (with_payload != nullptr && !json_object_is_type(with_payload, json_type_boolean))) {
        return false;
    }
    std::vector<float> vector;
    append_floats(query, vector);
    SearchOptions options;
    if (limit != nullptr) options.limit = static_cast<std::size_t>(json_object_get_uint64(limit));
    options.filter = make_filter(member(arguments, "filter"));
    options.payload = json_object_get_boolean(with_payload) != 0;
    const auto hits = CALL(db(), search, name, vector, options);
    if (hits.error().status == GRAPE_E_UNSUPPORTED) return false;  // some ids are not numbers
    if (!succeeded(hits, out)) return true;
    json_object* points = json_object_new_array();
    for (const Hit& hit : CALL(hits, value)) {
        json_object* point = make_object("id", json_object_new_uint64(hit.id));
        json_object_object_add(point, "score", json_object_new_double(hit.score));
        json_object_object_add(point, "payload", parse_json(hit.payload.c_str()));
        json_object_array_add(points, point);
    }
    set_result(out, make_object("points", points));
    return true;
}

bool delete_points(const std::string& name, json_object* arguments, outcome& out) {
    static const char* const kMembers[] = {"collection_name", "points", nullptr};
    json_object* ids = member(arguments, "points");
    if (!has_only(arguments, kMembers) || !is_id_list(ids)) return false;
    succeeded(CALL(db(), delete_points, name, read_ids(ids)), out);
    return true;
}

bool count_points(const std::string& name, json_object* arguments, outcome& out) {
    const auto count = CALL(db(), count, name, make_filter(member(arguments, "filter")));
    if (succeeded(count, out)) {
        set_result(out, make_object("count", json_object_new_uint64(*count)));
    }
    return true;
}

bool flush(const std::string&, json_object*, outcome& out) {
    succeeded(CALL(db(), flush), out);
    return true;
}

bool run_simple_call(const step& step, outcome& out) {
    static const std::map<std::string, decltype(&flush)> kCalls = {
        {"create_collection", create_collection},
        {"delete_collection", delete_collection},
        {"create_vector_name", create_vector},
        {"delete_vector_name", delete_vector},
        {"upsert_points", upsert},
        {"query_points", search},
        {"delete_points", delete_points},
        {"count_points", count_points},
        {"flush", flush}};
    const auto found = kCalls.find(step.call);
    if (is_asynchronous || step.transaction != nullptr || step.options != nullptr ||
        found == kCalls.end()) {
        return false;
    }
    return found->second(text_of(member(step.arguments, "collection_name")), step.arguments, out);
}

// --- requests ---

Result<Buffer> submit(std::string_view text, const std::vector<grape_blob>& blobs) {
    // Shared, because set_value() may still be running when get() returns.
    const auto promise = std::make_shared<std::promise<Result<Buffer>>>();
    const auto done = [promise](Result<Buffer> reply) { promise->set_value(std::move(reply)); };
    const auto ticket = CALL(db(), submit_json, text, blobs, done);
    if (!ticket) return ticket.error();
    Result<Buffer> reply = promise->get_future().get();
    // A request that has finished cannot be cancelled.
    if (CALL(db(), cancel, *ticket).error().status != GRAPE_E_NOT_FOUND) std::exit(2);
    return reply;
}

// Passes the vector of a search as a blob.
std::vector<grape_blob> move_query(json_object* arguments, std::vector<float>& vector) {
    json_object* query = member(arguments, "query");
    if (!is_number_list(query) || json_object_array_length(query) == 0) return {};
    append_floats(query, vector);
    json_object_object_add(arguments, "query", make_object("blob", json_object_new_int(0)));
    return {CALL_STATIC(blob, vector, static_cast<std::uint32_t>(vector.size()))};
}

// Writes the filter of a request with the class Filter.
void rebuild_filter(json_object* arguments) {
    json_object* filter = member(arguments, "filter");
    if (!json_object_is_type(filter, json_type_object)) return;
    json_object_object_add(arguments, "filter", parse_json(make_filter(filter).json().c_str()));
}

void send_request(const step& step, json_object* request, outcome& out) {
    std::vector<float> vector;
    const std::vector<grape_blob> blobs = move_query(step.arguments, vector);
    rebuild_filter(step.arguments);
    const std::string text = json_text(request);
    const auto send = [&] {
        if (step.transaction != nullptr) {
            return CALL(transactions.at(step.transaction), request_json, text, blobs);
        }
        return is_asynchronous ? submit(text, blobs) : CALL(db(), request_json, text, blobs);
    };
    const Result<Buffer> reply = send();
    if (succeeded(reply, out)) set_reply(&out, std::string(CALL(*reply, view)).c_str());
}

// --- transactions ---

void begin_transaction(const step& step, outcome& out) {
    const std::uint64_t timeout_ms = json_object_get_uint64(member(step.arguments, "timeout_ms"));
    const bool read_only = json_object_get_boolean(member(step.arguments, "read_only")) != 0;
    auto transaction = CALL_STATIC(Transaction::begin, db(), timeout_ms, read_only);
    if (succeeded(transaction, out)) {
        transactions.insert_or_assign(step.transaction, std::move(transaction).value());
    }
}

// Returns false if the step does not begin or end a transaction or use its savepoints.
bool run_transaction_call(const step& step, outcome& out) {
    const std::string_view call = step.call;
    if (call == "begin_transaction") {
        begin_transaction(step, out);
        return true;
    }
    if (step.transaction == nullptr) return false;
    Transaction& transaction = transactions.at(step.transaction);
    const std::string name = text_of(member(step.arguments, "name"));
    if (call == "commit_transaction") {
        const std::string key = text_of(member(step.options, "idempotency_key"));
        succeeded(CALL(transaction, commit, key), out);
    } else if (call == "rollback_transaction") {
        succeeded(CALL(transaction, roll_back), out);
    } else if (call == "set_savepoint") {
        succeeded(CALL(transaction, set_savepoint, name), out);
    } else if (call == "rollback_to_savepoint") {
        succeeded(CALL(transaction, roll_back_to, name), out);
    } else {
        return false;
    }
    return true;
}

// --- databases ---

void open_database(json_object* arguments, outcome& out) {
    json_object* path = member(arguments, "path");
    json_object* create = member(arguments, "create");
    OpenOptions options;
    const char* const url = url_instead(arguments);
    options.in_memory = path == nullptr && url == nullptr;
    options.create_if_missing = create == nullptr || json_object_get_boolean(create) != 0;
    options.shared = json_object_get_boolean(member(arguments, "shared")) != 0;
    options.read_only = json_object_get_boolean(member(arguments, "read_only")) != 0;
    options.memory_bytes_max = json_object_get_uint64(member(arguments, "memory_bytes_max"));
    const std::string full_path = url != nullptr    ? url
                                  : path == nullptr ? ""
                                                    : path_in_case(json_object_get_string(path));
    auto opened = CALL_STATIC(Database::open, full_path, options);
    if (succeeded(opened, out)) databases.push_back(std::move(opened).value());
}

void back_up(json_object* arguments, outcome& out) {
    const std::string path = path_in_case(json_object_get_string(member(arguments, "path")));
    BackupOptions options;
    options.collection = text_of(member(arguments, "collection"));
    options.progress = [](std::uint64_t done, std::uint64_t total) { return done <= total; };
    succeeded(CALL(db(), backup, path, options), out);
}

void restore(json_object* arguments, outcome& out) {
    json_object* options = restore_options(arguments);
    const std::string path = path_in_case(json_object_get_string(member(arguments, "path")));
    const auto report = CALL(db(), restore, path, json_object_to_json_string(options));
    json_object_put(options);
    if (succeeded(report, out))
        out.result = json_tokener_parse(std::string(report->view()).c_str());
}

void get_point(json_object* arguments, outcome& out) {
    json_object* id = member(arguments, "id");
    const std::string name = text_of(member(arguments, "collection_name"));
    const auto payload = CALL(db(), get, name, json_object_get_uint64(id));
    if (!succeeded(payload, out)) return;
    set_result(out, make_object("id", json_object_get(id)));
    json_object_object_add(out.result, "payload", parse_json(payload->c_str()));
}

void begin_case(int asynchronous) {
    outcome out = {};
    is_asynchronous = asynchronous != 0;
    open_database(nullptr, out);
    if (databases.empty()) std::exit(2);
}

void end_case() {
    transactions.clear();
    databases.clear();
}

void run_step(const step* step, outcome* out) {
    const std::string_view call = step->call;
    if (call == "open") {
        open_database(step->arguments, *out);
    } else if (call == "close") {
        succeeded(CALL(db(), close), *out);
    } else if (call == "backup") {
        back_up(step->arguments, *out);
    } else if (call == "restore") {
        restore(step->arguments, *out);
    } else if (call == "get_point") {
        get_point(step->arguments, *out);
    } else if (call == "request") {
        send_request(*step, step->arguments, *out);
    } else if (!run_transaction_call(*step, *out) && !run_simple_call(*step, *out)) {
        json_object* request = make_request(step);
        send_request(*step, request, *out);
        json_object_put(request);
    }
}

}  // namespace
}  // namespace grape::conformance

int main(int argc, char** argv) {
    const binding binding = {"cpp", grape::conformance::begin_case, grape::conformance::run_step,
                             grape::conformance::end_case};
    return run_files(&binding, argc - 1, argv + 1);
}
