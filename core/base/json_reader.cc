#include "core/base/json_reader.h"

#include <algorithm>
#include <new>
#include <string>

namespace grape::base {
namespace {

// A part of a text, with the brackets and fillers that make it a complete JSON text.
class CompletedText {
  public:
    CompletedText(std::string_view text, const JsonOutline::Cut* from, const JsonOutline::Cut* to)
        : begin_(from == nullptr ? 0 : from->comma),
          part_(text.substr(begin_, to == nullptr ? text.npos : to->comma + 1 - begin_)) {
        if (from == nullptr && to == nullptr) return;
        if (from != nullptr) {
            for (const char bracket : from->brackets)
                completed_ += bracket == '{' ? R"({"":)" : "[";
            completed_ += '0';
        }
        added_ = completed_.size();
        constexpr size_t kLongestEnd = 4 + limits::json_depth_max;
        completed_.reserve(added_ + part_.size() + kLongestEnd);
        completed_ += part_;
        if (to == nullptr) return;
        completed_ += to->brackets.back() == '{' ? R"("":0)" : "0";
        for (size_t i = to->brackets.size(); i-- > 0;)
            completed_ += to->brackets[i] == '{' ? '}' : ']';
    }

    // Returns null after a syntax error, whose position in `error` refers to the whole text.
    yyjson_doc* parse(yyjson_read_err& error) const {
        const std::string_view text = completed_.empty() ? part_ : completed_;
        // Without flags, yyjson does not write to the text.
        yyjson_doc* const document =
            yyjson_read_opts(const_cast<char*>(text.data()), text.size(), 0, nullptr, &error);
        if (document != nullptr) return document;
        if (error.code == YYJSON_READ_ERROR_MEMORY_ALLOCATION) throw std::bad_alloc();
        error.pos = begin_ + std::clamp(error.pos, added_, added_ + part_.size()) - added_;
        return nullptr;
    }

  private:
    size_t begin_;  // of the part in the whole text
    std::string_view part_;
    std::string completed_;  // empty if the part is the whole text
    size_t added_ = 0;       // bytes before the part
};

Status syntax_error(const yyjson_read_err& error) {
    std::string_view what = error.msg;
    if (error.code == YYJSON_READ_ERROR_INVALID_PARAMETER ||
        error.code == YYJSON_READ_ERROR_EMPTY_CONTENT)
        what = "the text is empty";
    return Status::make_invalid("JSON: byte ", error.pos, ": ", what).because(Reason::invalid_json);
}

}  // namespace

Result<JsonPiece> JsonPiece::parse(std::string_view text, const JsonOutline::Cut* from,
                                   const JsonOutline::Cut* to) {
    JsonPiece out;
    yyjson_read_err error{};
    out.document_.reset(CompletedText(text, from, to).parse(error));
    if (out.document_ == nullptr) return syntax_error(error);
    out.begun_ = from == nullptr ? 0 : from->brackets.size();
    out.unfinished_ = to == nullptr ? 0 : to->brackets.size();
    return out;
}

Status explain_refusal(std::string_view text, const JsonOutline& outline) {
    const JsonOutline::Cut* from = nullptr;
    for (const JsonOutline::Cut& to : outline.cuts) {
        GRAPE_TRY(JsonPiece::parse(text, from, &to).status());
        from = &to;
    }
    yyjson_read_err error{};
    yyjson_doc_free(CompletedText(text.substr(0, outline.end), from, nullptr).parse(error));
    const bool is_wrong =
        error.code != YYJSON_READ_SUCCESS && error.code != YYJSON_READ_ERROR_UNEXPECTED_END;
    return is_wrong ? syntax_error(error) : outline.refusal;
}

}  // namespace grape::base
