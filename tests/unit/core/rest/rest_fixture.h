// Sends HTTP requests to a database in memory.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <string_view>

#include "core/base/json.h"
#include "core/engine/database.h"
#include "core/rest/rest.h"

namespace grape::rest {

class Rest : public testing::Test {
  protected:
    Rest() {
        engine::OpenOptions options;
        options.background = false;
        auto opened = engine::Database::open(options);
        EXPECT_TRUE(opened.ok()) << opened.status().to_string();
        database_ = std::move(opened).value();
    }

    HttpReply send(std::string_view method, std::string_view path, std::string_view body = "",
                   std::string_view query = "") {
        return respond(
            {method, path, query, body},
            {[this](const request::Request& request) { return database_->execute(request); },
             [this](const std::string& name) { return database_->shard_keys(name); }});
    }

    // Returns the JSON of `result`. The request must succeed.
    std::string result(std::string_view method, std::string_view path, std::string_view body = "") {
        const HttpReply reply = send(method, path, body);
        EXPECT_EQ(reply.status, 200) << method << " " << path << ": " << reply.body;
        const auto parts = base::split_json(reply.body);
        EXPECT_TRUE(parts.ok()) << reply.body;
        for (const auto& part : parts.ok() ? parts->parts : std::vector<base::JsonParts::Part>()) {
            if (part.name == "result") return std::string(part.value.text);
        }
        ADD_FAILURE() << "no result in " << reply.body;
        return "";
    }

    // Returns the HTTP status and the error text, such as "404 Not found: ...".
    std::string error(std::string_view method, std::string_view path, std::string_view body = "",
                      std::string_view query = "") {
        const HttpReply reply = send(method, path, body, query);
        const std::string status = std::to_string(reply.status);
        const auto tree = base::parse_json(reply.body);
        if (!tree.ok()) return status + " " + reply.body;
        const base::JsonValue* says = tree->find("status");
        const base::JsonValue* text = says == nullptr ? nullptr : says->find("error");
        return status + " " + (text == nullptr ? "no error" : text->as_string());
    }

    // Creates "words": points 1 to 3 with the vectors [1, 0], [2, 0] and [3, 0].
    void create_words() {
        EXPECT_EQ(result("PUT", "/collections/words", R"({"vectors":{"size":2,"distance":"Dot"}})"),
                  "true");
        result("PUT", "/collections/words/points",
               R"({"points":[{"id":1,"vector":[1,0],"payload":{"color":"red"}},)"
               R"({"id":2,"vector":[2,0],"payload":{"color":"blue"}},)"
               R"({"id":3,"vector":[3,0],"payload":{"color":"red"}}]})");
    }

  private:
    std::unique_ptr<engine::Database> database_;
};

}  // namespace grape::rest
