#include "tools/grape/input/column_choice.h"

#include <algorithm>
#include <set>
#include <utility>

#include "tools/grape/support/json.h"
#include "tools/grape/support/similar.h"

namespace grape::cli::input {
namespace {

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
        const base::JsonParts row = all_->object(text);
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
    const char* option() const { return options_.kept.empty() ? "--drop-column" : "--keep-column"; }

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
    std::string object_;
    bool has_ended_ = false;
};

}  // namespace

std::unique_ptr<ObjectReader> with_chosen_columns(std::unique_ptr<ObjectReader> all,
                                                  const ReadOptions& options, bool is_table) {
    if (options.kept.empty() && options.dropped.empty()) return all;
    return std::make_unique<ColumnChoice>(std::move(all), options, is_table);
}

}  // namespace grape::cli::input
