// read_json(): parses a JSON text with yyjson, and passes its values to a handler in their order.
// Only core/base/json*.cc and payload_text.cc include this header.
//
// yyjson builds a tree of all that it gets, so it gets a large text in pieces, which end at commas.
// Each piece is made a complete JSON text: brackets open the containers that earlier pieces have
// begun, and close those that later pieces continue, and a filler stands on the far side of each
// comma. So yyjson checks every byte, and the handler never sees what was added.
// Thread-safe: pure functions.
#pragma once

#include <yyjson.h>

#include <memory>
#include <string_view>

#include "core/base/json_outline.h"
#include "core/base/limits.h"

namespace grape::base {

class JsonPiece {
  public:
    // Parses the text between two cuts, of which null means the text's beginning or end. Throws
    // std::bad_alloc.
    static Result<JsonPiece> parse(std::string_view text, const JsonOutline::Cut* from,
                                   const JsonOutline::Cut* to);

    // Returns false if the piece is nested too deeply.
    template <typename Handler>
    bool send_to(Handler& handler) const {
        return send(yyjson_doc_get_root(document_.get()), {0, begun_, unfinished_}, handler);
    }

  private:
    struct Level {
        size_t depth = 0;
        // The levels of containers that an earlier piece has begun: this value, its first child,
        // and so on.
        size_t begun = 0;
        // The levels that a later piece finishes: this value, its last child, and so on.
        size_t unfinished = 0;
    };
    struct Free {
        void operator()(yyjson_doc* document) const { yyjson_doc_free(document); }
    };

    static std::string_view text_of(yyjson_val* value) {
        return {unsafe_yyjson_get_str(value), unsafe_yyjson_get_len(value)};
    }

    template <typename Handler>
    [[gnu::always_inline]] static bool send(yyjson_val* value, Level level, Handler& handler) {
        if (unsafe_yyjson_is_real(value)) {
            handler.real(unsafe_yyjson_get_real(value));
        } else if (unsafe_yyjson_is_ctn(value)) {
            return send_container(value, level, handler);
        } else if (unsafe_yyjson_is_str(value)) {
            handler.string(text_of(value));
        } else if (unsafe_yyjson_is_uint(value)) {
            handler.unsigned_integer(unsafe_yyjson_get_uint(value));
        } else if (unsafe_yyjson_is_sint(value)) {
            handler.integer(unsafe_yyjson_get_sint(value));
        } else if (unsafe_yyjson_is_bool(value)) {
            handler.boolean(unsafe_yyjson_get_bool(value));
        } else {
            handler.null();
        }
        return true;
    }

    template <typename Handler>
    static bool send_container(yyjson_val* container, Level level, Handler& handler) {
        if (level.depth == limits::json_depth_max) return false;
        const bool is_object = unsafe_yyjson_is_obj(container);
        const JsonKind kind = is_object ? JsonKind::object : JsonKind::array;
        const size_t count = unsafe_yyjson_get_len(container);
        if (level.begun == 0) handler.open(kind, count);
        yyjson_val* child = unsafe_yyjson_get_first(container);
        for (size_t i = 0; i < count; ++i, child = unsafe_yyjson_get_next(child)) {
            const bool is_begun = i == 0 && level.begun > 0;
            const bool is_unfinished = i + 1 == count && level.unfinished > 0;
            const bool is_filler =
                (is_begun && level.begun == 1) || (is_unfinished && level.unfinished == 1);
            if (is_object) {
                if (!is_begun && !is_filler) handler.name(text_of(child));
                child = unsafe_yyjson_get_next(child);
            }
            const Level below{level.depth + 1, is_begun ? level.begun - 1 : 0,
                              is_unfinished ? level.unfinished - 1 : 0};
            if (!is_filler && !send(child, below, handler)) return false;
        }
        if (level.unfinished == 0) handler.close(kind);
        return true;
    }

    std::unique_ptr<yyjson_doc, Free> document_;
    size_t begun_ = 0;
    size_t unfinished_ = 0;
};

// Returns the first syntax error in the part of the text that the outline covers, or else its
// refusal. A missing quote can make the outline see containers that do not exist.
Status explain_refusal(std::string_view text, const JsonOutline& outline);

// The handler has null(), boolean(), integer(), unsigned_integer(), real(), string(), name(),
// open(kind, children) and close(kind). `children` is exact only if the text is one piece. After an
// error, the handler may have seen a part of the text.
template <typename Handler>
Status read_json(std::string_view text, const JsonOptions& options, Handler& handler) {
    JsonOutline outline;
    if (text.size() > options.piece_bytes) outline = outline_json(text, options);
    if (!outline.refusal.ok()) return explain_refusal(text, outline);
    const JsonOutline::Cut* from = nullptr;
    for (size_t i = 0; i <= outline.cuts.size(); ++i) {
        const JsonOutline::Cut* const to = i < outline.cuts.size() ? &outline.cuts[i] : nullptr;
        GRAPE_ASSIGN(const JsonPiece piece, JsonPiece::parse(text, from, to));
        // Only the outline knows where a text is too deep, and a short text has none yet.
        if (!piece.send_to(handler)) return outline_json(text, options).refusal;
        from = to;
    }
    return {};
}

}  // namespace grape::base
