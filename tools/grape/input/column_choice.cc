#include "tools/grape/input/column_choice.h"

#include <algorithm>
#include <set>
#include <utility>

#include "tools/grape/input/json_reader.h"
#include "tools/grape/support/json.h"
#include "tools/grape/support/similar.h"

namespace grape::cli::input {
namespace {

// Returns the object without the value at a path such as a.b or a[0].b, and gives that to `taken`.
// Objects and arrays that become empty are left out too: the result is then empty.
std::string without_path(const support::Json& value, std::string_view path,
                         std::optional<support::Json>& taken) {
    if (path.empty()) {
        taken = value;
        return "";
    }
    const bool is_array = value.is(base::JsonKind::array);
    std::vector<std::pair<std::string, support::Json>> parts = value.members();
    for (const support::Json& each : value.elements())
        parts.emplace_back(support::cat("[", parts.size(), "]"), each);
    if (parts.empty() && (is_array || value.is(base::JsonKind::null)))
        taken = support::Json::of("null");
    if (parts.empty()) return std::string(value.raw());
    std::vector<std::string> out;
    for (const auto& [name, part] : parts) {
        std::string_view rest = path.substr(std::min(name.size(), path.size()));
        const bool is_on_path =
            !taken && path.starts_with(name) && (rest.empty() || rest[0] == '.' || rest[0] == '[');
        if (rest.starts_with('.')) rest.remove_prefix(1);
        const std::string text =
            is_on_path ? without_path(part, rest, taken) : std::string(part.raw());
        if (!text.empty())
            out.push_back(is_array ? text : support::cat(support::quote(name), ":", text));
    }
    if (out.empty()) return "";
    return support::cat(is_array ? "[" : "{", support::join(out, ","), is_array ? "]" : "}");
}

bool may_be_nested(const std::string& field) {
    return field.find_first_of(".[") != field.npos;
}

const char* option_of(const ReadOptions& options) {
    return options.kept.empty() ? "--drop-column" : "--keep-column";
}

// A field may be missing from all objects of a JSON file. But a misspelt name would import a field
// that was to be dropped, or drop one that was to be kept.
void check_spelling(const std::string& path, const ReadOptions& options) {
    constexpr size_t kNamesMax = 10000;
    const std::vector<std::string>& chosen = options.kept.empty() ? options.dropped : options.kept;
    std::set<std::string> unseen(chosen.begin(), chosen.end()), others;
    JsonReader reader(path, options);
    for (std::string_view text; !unseen.empty() && reader.next(text);) {
        for (const auto& part : reader.object(text).parts) {
            unseen.erase(part.name);
            if (others.size() < kNamesMax && std::ranges::count(chosen, part.name) == 0)
                others.insert(part.name);
        }
    }
    for (const std::string& name : unseen) {
        std::vector<std::string> known(others.begin(), others.end());
        // `id_card` is no misspelling of `id`.
        std::erase_if(known,
                      [&](const std::string& each) { return each.size() + 2 < name.size(); });
        const std::string advice = support::did_you_mean(name, known);
        if (!advice.empty())
            throw reader.file().wrong(option_of(options), ": no object has the field '", name, "'",
                                      advice);
    }
}

class ColumnChoice final : public ObjectReader {
  public:
    ColumnChoice(std::unique_ptr<ObjectReader> all, const ReadOptions& options, bool is_table)
        : all_(std::move(all)),
          defaults_(all_->defaults()),
          options_(options),
          is_table_(is_table),
          unseen_(options.kept.begin(), options.kept.end()) {
        unseen_.insert(options.dropped.begin(), options.dropped.end());
        for (const std::string& name : defaults_.left_out) unseen_.erase(name);
    }

    bool next(std::string_view& text) override {
        has_ended_ = !all_->next(text);
        if (has_ended_) return false;
        base::JsonParts row = all_->object(text);
        if (may_be_nested(options_.vector_field)) lift_vector(row);
        object_.assign(1, '{');
        for (const auto& [name, value] : row.parts) {
            unseen_.erase(name);
            if (!is_wanted(name)) continue;
            object_.append(object_.size() == 1 ? "" : ",").append(support::quote(name));
            object_.append(":").append(value.text);
        }
        if (is_table_ && !unseen_.empty()) {
            std::vector<std::string> names = defaults_.left_out;
            for (const auto& part : row.parts) names.push_back(part.name);
            throw file().wrong(option(), ": there is no column '", *unseen_.begin(), "'",
                               support::did_you_mean(*unseen_.begin(), names));
        }
        text = object_ += '}';
        return true;
    }
    // The converter has left out the unwanted columns.
    std::optional<ArrowRows> next_rows(uint64_t count_max, uint64_t bytes_max) override {
        return all_->next_rows(count_max, bytes_max);
    }
    void put_back_rows() override { all_->put_back_rows(); }
    std::vector<std::string> warnings() const override {
        std::vector<std::string> out = all_->warnings();
        if (!has_ended_) return out;
        for (const std::string& name : unseen_) {
            out.push_back(support::cat(file().path(), ": ", option(), ": no object has the field '",
                                       name, "'"));
        }
        return out;
    }
    uint64_t line_number() const override { return all_->line_number(); }
    const char* unit() const override { return all_->unit(); }
    uint64_t bytes_read() const override { return all_->bytes_read(); }
    const InputFile& file() const override { return all_->file(); }
    std::optional<uint64_t> count() const override { return all_->count(); }
    std::string description() const override { return all_->description(); }
    Defaults defaults() const override { return defaults_; }

  private:
    const char* option() const { return option_of(options_); }

    // Makes a nested vector a field whose name is its path. Below a null or an empty array, it is
    // null.
    void lift_vector(base::JsonParts& row) {
        const std::string& path = options_.vector_field;
        const support::Json whole(row.value);
        if (whole.find(path)) return;
        std::optional<support::Json> vector;
        lifted_ = without_path(whole, path, vector);
        if (!vector) return;
        lifted_ = support::cat("{", support::quote(path), ":", vector->raw(),
                               lifted_.empty() ? "}" : "," + lifted_.substr(1));
        row = all_->object(lifted_);
    }

    bool is_wanted(const std::string& name) const {
        if (options_.kept.empty()) return std::ranges::count(options_.dropped, name) == 0;
        return std::ranges::count(options_.kept, name) != 0 || name == options_.id_field ||
               name == options_.text_field || name == options_.vector_field ||
               name == defaults_.id_field || name == defaults_.vector_field ||
               element_in(options_.vector_field, name);
    }

    const std::unique_ptr<ObjectReader> all_;
    const Defaults defaults_;
    const ReadOptions options_;
    const bool is_table_;
    std::set<std::string> unseen_;  // of the names in the options
    std::string object_, lifted_;
    bool has_ended_ = false;
};

}  // namespace

std::unique_ptr<ObjectReader> with_chosen_columns(std::unique_ptr<ObjectReader> all,
                                                  const ReadOptions& options, bool is_table) {
    if (options.kept.empty() && options.dropped.empty() && !may_be_nested(options.vector_field))
        return all;
    if (!is_table && all->file().can_reopen()) check_spelling(all->file().path(), options);
    return std::make_unique<ColumnChoice>(std::move(all), options, is_table);
}

}  // namespace grape::cli::input
