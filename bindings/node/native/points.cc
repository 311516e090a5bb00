#include "points.h"

#include <charconv>
#include <cinttypes>
#include <cmath>
#include <cstdio>
#include <cstdlib>
#include <span>
#include <string_view>
#include <system_error>

#include "reply_generated.h"

namespace grape::node {
namespace {

// Writes JSON into a string.
class Writer {
  public:
    explicit Writer(const char* reply) : reply_(reply) {}

    void groups(const fb::GroupsReply& reply);
    void lists(const fb::Reply& reply);
    void hit_texts(std::span<const fb::Points* const> lists, bool has_ids, bool has_payloads);

    PointsText result;

  private:
    void raw(std::string_view text) { result.json += text; }
    void text(std::string_view text);
    void id(const fb::PointId& id);
    void id(const fb::Points& points, flatbuffers::uoffset_t i);
    void payload(const fb::Points& points, flatbuffers::uoffset_t i);
    void value(const fb::Scalar& value);
    void list(const fb::Points& points);
    void point(const fb::Points& points, flatbuffers::uoffset_t i);
    void column(const fb::ReplyVectorColumn& column);

    // JSON has no infinite numbers.
    template <typename Number>
    void number(Number number) {
        char digits[32];
        const auto end = std::to_chars(digits, digits + sizeof digits, number).ptr;
        const bool is_finite = std::isfinite(static_cast<double>(number));
        raw(is_finite ? std::string_view(digits, static_cast<size_t>(end - digits)) : "null");
    }

    // Writes an array, or null if it is missing.
    template <typename Items, typename Write>
    void array(const Items* items, const Write& write) {
        if (items == nullptr) return raw("null");
        raw("[");
        for (flatbuffers::uoffset_t i = 0; i < items->size(); i++) {
            if (i > 0) raw(",");
            write(items->Get(i));
        }
        raw("]");
    }

    const char* const reply_;
};

void Writer::text(std::string_view text) {
    raw("\"");
    for (const char c : text) {
        if (static_cast<unsigned char>(c) < 0x20) {
            char escaped[8];
            std::snprintf(escaped, sizeof escaped, "\\u%04x", c);
            raw(escaped);
        } else {
            if (c == '"' || c == '\\') raw("\\");
            result.json += c;
        }
    }
    raw("\"");
}

void Writer::id(const fb::PointId& id) {
    if (id.kind() == fb::IdKind::NUMBER) return number(id.number());
    if (id.kind() == fb::IdKind::TEXT) return text(id.text()->string_view());
    char uuid[40];
    const uint64_t high = id.uuid()->high(), low = id.uuid()->low();
    std::snprintf(uuid, sizeof uuid,
                  "\"%08" PRIx64 "-%04" PRIx64 "-%04" PRIx64 "-%04" PRIx64 "-%012" PRIx64 "\"",
                  high >> 32, high >> 16 & 0xffff, high & 0xffff, low >> 48, low & 0xffffffffffff);
    raw(uuid);
}

void Writer::id(const fb::Points& points, flatbuffers::uoffset_t i) {
    if (points.numbers() != nullptr) return number(points.numbers()->Get(i));
    id(*points.ids()->Get(i));
}

void Writer::payload(const fb::Points& points, flatbuffers::uoffset_t i) {
    raw(points.payloads() == nullptr ? "{}" : points.payloads()->Get(i)->string_view());
}

// The values of groups and orders are strings and numbers.
void Writer::value(const fb::Scalar& value) {
    if (value.kind() == fb::ScalarKind::TEXT) return text(value.text()->string_view());
    if (value.kind() == fb::ScalarKind::REAL) return number(value.real());
    if (value.kind() == fb::ScalarKind::UNSIGNED) return number(value.unsigned_integer());
    number(value.integer());
}

void Writer::point(const fb::Points& points, flatbuffers::uoffset_t i) {
    raw("{\"id\":");
    id(points, i);
    if (points.scores() != nullptr) {
        raw(",\"score\":");
        number(points.scores()->Get(i));
    }
    if (points.order_values() != nullptr) {
        raw(",\"order_value\":");
        value(*points.order_values()->Get(i));
    } else if (points.order_integers() != nullptr) {
        raw(",\"order_value\":");
        number(points.order_integers()->Get(i));
    } else if (points.order_reals() != nullptr) {
        raw(",\"order_value\":");
        number(points.order_reals()->Get(i));
    }
    raw(",\"payload\":");
    payload(points, i);
    raw(",\"version\":");
    number(points.versions() == nullptr ? 0 : points.versions()->Get(i));
    raw("}");
}

void Writer::column(const fb::ReplyVectorColumn& column) {
    const auto write = [this](uint32_t each) { number(each); };
    const auto offset_of = [this](const auto& items) {
        return reinterpret_cast<const char*>(items.Data()) - reply_;
    };
    result.has_vectors = true;
    raw("{\"name\":");
    text(column.name()->string_view());
    raw(",\"dim\":");
    number(column.dim());
    raw(",\"size\":");
    number(column.data()->size() / sizeof(float));
    raw(",\"data\":");
    number(offset_of(*column.data()));
    raw(",\"points\":");
    array(column.points(), write);
    raw(",\"counts\":");
    array(column.counts(), write);
    if (column.indices() != nullptr) {
        raw(",\"indices\":");
        number(offset_of(*column.indices()));
    }
    raw("}");
}

void Writer::list(const fb::Points& points) {
    raw("{\"points\":[");
    for (uint32_t i = 0; i < points.count(); i++) {
        if (i > 0) raw(",");
        point(points, i);
    }
    raw("],\"vectors\":");
    array(points.vectors(), [this](const auto* each) { column(*each); });
    raw("}");
}

void Writer::groups(const fb::GroupsReply& reply) {
    raw("{\"groups\":");
    array(reply.groups(), [this](const fb::Group* group) {
        raw("{\"value\":");
        value(*group->value());
        raw(",\"hits\":");
        list(*group->points());
        if (group->lookup() != nullptr) {
            raw(",\"lookup\":");
            list(*group->lookup());
        }
        raw("}");
    });
    raw("}");
}

void Writer::lists(const fb::Reply& reply) {
    raw("{\"lists\":");
    if (const auto* batch = reply.body_as_QueryBatchReply()) {
        array(batch->results(), [this](const auto* each) { list(*each->points()); });
    } else {
        const auto* scroll = reply.body_as_ScrollReply();
        const auto* found = reply.body_as_QueryReply();
        raw("[");
        list(scroll != nullptr  ? *scroll->points()
             : found != nullptr ? *found->points()
                                : *reply.body_as_PointsReply()->points());
        raw("]");
        if (scroll != nullptr && scroll->next_page_offset() != nullptr) {
            raw(",\"next\":");
            id(*scroll->next_page_offset());
        }
    }
    raw("}");
}

void Writer::hit_texts(std::span<const fb::Points* const> lists, bool has_ids, bool has_payloads) {
    const auto column = [&](std::string_view name, const auto& write) {
        raw(result.json.empty() ? "{" : ",");
        raw(name);
        for (const fb::Points* points : lists) {
            for (uint32_t i = 0; i < points->count(); i++) {
                write(*points, i);
                raw(",");
            }
        }
        result.json.back() = ']';
    };
    if (has_ids) column("\"ids\":[", [this](auto& points, uint32_t i) { id(points, i); });
    if (has_payloads)
        column("\"payloads\":[", [this](auto& points, uint32_t i) { payload(points, i); });
    if (has_ids || has_payloads) raw("}");
}

// Returns the number with the shortest digits of the float, as in JSON: 0.1, not 0.10000000149.
double widen(float value) {
    char digits[32] = {};
    [[maybe_unused]] const char* const end =
        std::to_chars(digits, digits + sizeof digits, value).ptr;
#ifdef __cpp_lib_to_chars
    double wide = value;
    std::from_chars(digits, end, wide);
    return wide;
#else
    return std::strtod(digits, nullptr);  // libc++ has no std::from_chars() for doubles
#endif
}

}  // namespace

std::string read_hits(const grape_buffer& buffer, std::vector<double>& table) {
    const fb::Reply& reply = *fb::GetReply(buffer.data);
    std::vector<const fb::Points*> lists;
    if (const auto* one = reply.body_as_QueryReply()) {
        lists.push_back(one->points());
    } else {
        for (const auto* each : *reply.body_as_QueryBatchReply()->results())
            lists.push_back(each->points());
    }
    size_t count = 0, at = lists.size() + 2;
    table = {static_cast<double>(lists.size()), 0};
    for (const fb::Points* points : lists)
        table.push_back(static_cast<double>(count += points->count()));
    table.resize(at + 3 * count);
    bool has_ids = false, has_payloads = false;
    for (const fb::Points* points : lists) {
        for (uint32_t i = 0; i < points->count(); i++, at++) {
            const uint64_t id = points->numbers() ? points->numbers()->Get(i) : UINT64_MAX;
            has_ids |= id >> 53 != 0;
            has_payloads |= points->payloads() != nullptr;
            table[at] = static_cast<double>(id);
            table[at + count] = widen(points->scores()->Get(i));
            table[at + 2 * count] = static_cast<double>(points->versions()->Get(i));
        }
    }
    Writer writer(buffer.data);
    writer.hit_texts(lists, has_ids, has_payloads);
    return std::move(writer.result.json);
}

PointsText read_points(const grape_buffer& buffer) {
    const fb::Reply& reply = *fb::GetReply(buffer.data);
    Writer writer(buffer.data);
    if (const auto* groups = reply.body_as_GroupsReply()) {
        writer.groups(*groups);
    } else {
        writer.lists(reply);
    }
    return std::move(writer.result);
}

}  // namespace grape::node
