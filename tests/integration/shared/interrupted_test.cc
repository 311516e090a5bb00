// Calls whose reply is late or missing. A thread of the test plays the process that has the
// database open, so that it can stop at each point of a call.
#include <chrono>
#include <thread>

#include "capi/shared/protocol.h"
#include "tests/integration/shared/fixture.h"

namespace grape::test {
namespace {

namespace shared = capi::shared;
using shared::Socket;

base::Status wait_forever() {
    return {};
}

void send_result(const Socket& socket, base::Code code) {
    shared::Writer reply;
    reply.number(code);
    reply.number(base::Detail::none);
    reply.string("");
    EXPECT_TRUE(shared::send_message(socket, shared::kResult, reply, wait_forever).ok());
}

// Accepts one client and receives its first operation after the opening. Then it calls `then` and
// ends.
class FakeOwner {
  public:
    FakeOwner(const std::string& path, std::function<void(const Socket&)> then)
        : path_(path), listener_(base::system::sockets::listen_in(path)), then_(std::move(then)) {
        EXPECT_TRUE(listener_.ok()) << listener_.status().to_string();
        thread_ = std::thread([this] { run(); });
    }
    ~FakeOwner() { thread_.join(); }

  private:
    void run() {
        base::Result<Socket> client = base::system::sockets::accept_from(*listener_);
        ASSERT_TRUE(client.ok());
        shared::Greeting greeting;
        ASSERT_TRUE(client->receive(&greeting, sizeof(greeting), wait_forever).ok());
        greeting = shared::make_greeting(shared::Answer::ready);
        ASSERT_TRUE(client->send(&greeting, sizeof(greeting), wait_forever).ok());
        for (const bool asks_for_archive : {true, false}) {
            shared::MessageHeader header;
            ASSERT_TRUE(client->receive(&header, sizeof(header), wait_forever).ok());
            shared::Body body(header.bytes);
            ASSERT_TRUE(body.receive(*client, wait_forever).ok());
            if (asks_for_archive) send_result(*client, base::Code::unsupported);
        }
        then_(*client);
        base::system::sockets::remove_socket(path_);
        const Socket listener = std::move(listener_).value();  // ends before the connection does
    }

    const std::string path_;
    base::Result<Socket> listener_;
    const std::function<void(const Socket&)> then_;
    std::thread thread_;
};

class Interrupted : public SharedDatabases {
  public:
    Interrupted() {
        EXPECT_TRUE(create(open(path, 0)));
        EXPECT_TRUE(close_all());
    }
};

TEST_F(Interrupted, write_has_an_unknown_outcome_if_it_cannot_be_repeated) {
    grape_db* const other = open(path, 0);
    ASSERT_NE(other, nullptr) << error.message;
    const FakeOwner owner(path, [](const Socket&) {});
    grape_db* const client = open(path);
    ASSERT_NE(client, nullptr) << error.message;
    EXPECT_EQ(upsert(client, 1), GRAPE_E_UNKNOWN_OUTCOME) << error.message;
    EXPECT_EQ(upsert(client, 1), GRAPE_E_BUSY);  // not sent
}

TEST_F(Interrupted, write_is_repeated_and_returns_its_own_error) {
    const FakeOwner owner(path, [](const Socket&) {});
    grape_db* const client = open(path);
    EXPECT_EQ(grape_delete_collection(client, "none", &error), GRAPE_E_NOT_FOUND) << error.message;
    EXPECT_TRUE(is_ok(upsert(client, 1)));
    EXPECT_EQ(count(client), 1u);
}

TEST_F(Interrupted, backup_has_an_unknown_outcome_if_its_copy_exists) {
    const std::string copy = directory.path() + "/copy";
    const FakeOwner owner(path, [&](const Socket&) {
        std::filesystem::create_directories(copy + "/GRAPE.unfinished");
    });
    grape_db* const client = open(path);
    EXPECT_EQ(grape_backup(client, copy.c_str(), nullptr, &error), GRAPE_E_UNKNOWN_OUTCOME);
    EXPECT_TRUE(says(copy.c_str())) << error.message;
    EXPECT_EQ(grape_backup(client, copy.c_str(), nullptr, &error), GRAPE_E_EXISTS);
}

// The client checks after two seconds whether the owner is alive.
TEST_F(Interrupted, write_waits_for_a_slow_owner_without_a_socket) {
    const FakeOwner owner(path, [&](const Socket& client) {
        base::system::sockets::remove_socket(path);
        std::this_thread::sleep_for(std::chrono::milliseconds(2500));
        send_result(client, base::Code::ok);
    });
    EXPECT_TRUE(is_ok(upsert(open(path), 1)));
}

}  // namespace
}  // namespace grape::test
