// Other programs at the socket: other versions of Grape, too many clients, and garbage. The garbage
// consists of valid messages that are truncated or changed; their random seed is printed.
#include <random>

#include "capi/requests.h"
#include "capi/shared/protocol.h"
#include "capi/shared/server.h"
#include "capi/simple.h"
#include "tests/integration/shared/fixture.h"

namespace grape::test {
namespace {

namespace shared = capi::shared;
using shared::Socket;

base::Status give_up() {
    return base::Status::make_busy("no answer");
}

class HostileClients : public SharedDatabases {
  public:
    HostileClients() : owner(open(path)) { EXPECT_TRUE(create(owner)); }

    // Connects and sends the greeting of a client.
    Socket greet(const shared::Greeting& greeting) {
        base::Result<Socket> socket = base::system::sockets::connect_in(path);
        EXPECT_TRUE(socket.ok()) << socket.status().to_string();
        // Fails if the owner has too many connections and ends this one at once.
        static_cast<void>(socket->send(&greeting, sizeof(greeting), give_up));
        return std::move(socket).value();
    }

    grape_db* const owner;
};

shared::Greeting greeting_of_another_version(shared::Answer answer) {
    shared::Greeting greeting = shared::make_greeting(answer);
    std::memcpy(greeting.version, "0.0.9", 6);
    return greeting;
}

bool has_ended(const Socket& socket) {
    char byte = 0;
    return socket.receive(&byte, 1, give_up).code() == base::Code::closed;
}

TEST_F(HostileClients, with_another_version_are_refused) {
    const Socket socket = greet(greeting_of_another_version(shared::Answer::hello));
    shared::Greeting answer;
    ASSERT_TRUE(socket.receive(&answer, sizeof(answer), give_up).ok());
    EXPECT_STREQ(answer.version, GRAPE_VERSION_STRING);
    EXPECT_TRUE(has_ended(socket));
}

TEST_F(HostileClients, meet_an_owner_with_another_version) {
    ASSERT_TRUE(close(owner));
    base::Result<Socket> listener = base::system::sockets::listen_in(path);
    ASSERT_TRUE(listener.ok());
    // The connection waits in the queue of the socket until this thread answers it.
    Child client([&](const Progress&) {
        grape_open_options options = GRAPE_OPEN_OPTIONS_INIT;
        options.flags = GRAPE_OPEN_SHARED;
        grape_db* db = nullptr;
        const grape_status status = grape_open(path.c_str(), &options, &db, &error);
        return status == GRAPE_E_UNSUPPORTED && says("0.0.9") ? 0 : 1;
    });
    base::Result<Socket> socket = base::system::sockets::accept_from(*listener);
    ASSERT_TRUE(socket.ok());
    const shared::Greeting greeting = greeting_of_another_version(shared::Answer::ready);
    ASSERT_TRUE(socket->send(&greeting, sizeof(greeting), give_up).ok());
    EXPECT_TRUE(client.wait());
}

TEST_F(HostileClients, that_do_nothing_make_room_for_others) {
    std::vector<Socket> sockets;
    for (size_t i = 0; i < shared::Server::kConnectionsMax; ++i) {
        sockets.push_back(greet(shared::make_greeting(shared::Answer::hello)));
    }
    grape_db* const client = open(path);
    ASSERT_NE(client, nullptr) << error.message;
    EXPECT_EQ(count(client), 0u);
}

// The bytes of a message.
std::string bytes_of(shared::Operation& operation) {
    shared::Writer out;
    out.number(request::Durability::none);
    out.number(uint32_t{0});
    out.string("key");
    operation.write_arguments(out);
    out.set_header(operation.number());
    std::string bytes;
    static_cast<void>(out.for_each([&](const char* data, size_t size) {
        bytes.append(data, size);
        return base::Status();
    }));
    return bytes;
}

std::vector<std::string> valid_messages() {
    static const uint64_t ids[2] = {1, 2};
    static const float vectors[4] = {1, 2, 3, 4};
    static const char* const payloads[2] = {R"({"a":1})", nullptr};
    static const std::string json =
        R"({"upsert_points": {"collection_name": "words", "batch": {"ids": {"blob": 0},
            "vectors": {"": {"blob": 1}}}}})";
    static const grape_blob blobs[2] = {{ids, 2, 0, GRAPE_U64, 1}, {vectors, 2, 0, GRAPE_F32, 2}};
    capi::OperationOf<capi::CreateCollection> create("other", 2u, int32_t{GRAPE_DOT}, 0u);
    capi::OperationOf<capi::Upsert> upsert("words", ids, vectors, uint64_t{2}, 2u, payloads);
    capi::OperationOf<capi::DeletePoints> remove("words", ids, uint64_t{2});
    capi::OperationOf<capi::Search> search("words", vectors, 2u, uint64_t{5}, "{}", true);
    capi::OperationOf<capi::Get> get("words", uint64_t{1});
    capi::OperationOf<capi::Count> count("words", nullptr);
    capi::OperationOf<capi::SendRequest> request(
        capi::Message{GRAPE_JSON, json.data(), json.size(), blobs, 2}, true);
    capi::OperationOf<capi::CallRest> rest("GET", "/collections/words", nullptr, nullptr,
                                           size_t{0});
    std::vector<std::string> messages;
    for (shared::Operation* each : std::initializer_list<shared::Operation*>{
             &create, &upsert, &remove, &search, &get, &count, &request, &rest}) {
        messages.push_back(bytes_of(*each));
    }
    return messages;
}

// Changes some bytes, cuts the message or makes numbers huge.
void damage(std::string& message, std::mt19937_64& random) {
    const size_t changes = random() % 4;
    for (size_t i = 0; i < changes; ++i) {
        const size_t at = random() % (message.size() / 8) * 8;
        if (random() % 2 == 0) {
            message[at + random() % 8] = static_cast<char>(random());
        } else {
            const uint64_t number = random() >> random() % 64;
            std::memcpy(&message[at], &number, sizeof(number));
        }
    }
    if (random() % 3 == 0) message.resize(random() % message.size());
}

// A late answer must not be taken for an operation, nor an operation for an answer.
TEST_F(HostileClients, that_do_not_answer_to_progress_are_disconnected) {
    const Socket socket = greet(shared::make_greeting(shared::Answer::hello));
    shared::Greeting greeting;
    ASSERT_TRUE(socket.receive(&greeting, sizeof(greeting), give_up).ok());
    const std::string copy = directory.path() + "/copy";
    capi::OperationOf<capi::BackUp> backup(copy.c_str(), nullptr, nullptr, true);
    capi::OperationOf<capi::Count> count_words("words", nullptr);
    const std::string message = bytes_of(backup), next = bytes_of(count_words);
    ASSERT_TRUE(socket.send(message.data(), message.size(), give_up).ok());
    shared::MessageHeader header;
    ASSERT_TRUE(socket.receive(&header, sizeof(header), give_up).ok());
    EXPECT_EQ(header.kind, shared::kProgress);
    shared::Body progress(header.bytes);
    ASSERT_TRUE(progress.receive(socket, give_up).ok());
    ASSERT_TRUE(socket.send(next.data(), next.size(), give_up).ok());
    EXPECT_TRUE(has_ended(socket));
}

TEST_F(HostileClients, that_send_garbage_do_no_harm) {
    const uint64_t seed = std::random_device()();
    std::printf("seed %llu\n", static_cast<unsigned long long>(seed));
    std::mt19937_64 random(seed);
    const std::vector<std::string> messages = valid_messages();
    int rounds = 3000;
    for (int round = 0; round < rounds; ++round) {
        shared::Greeting greeting = shared::make_greeting(shared::Answer::hello);
        if (random() % 16 == 0) greeting.magic[random() % 8] ^= 1;
        const Socket socket = greet(greeting);
        shared::Greeting answer = {};
        static_cast<void>(socket.receive(&answer, sizeof(answer), give_up));
        if (answer.answer == shared::Answer::full) ++rounds;
        for (uint64_t left = random() % 4; left != 0; --left) {
            std::string message = messages[random() % messages.size()];
            damage(message, random);
            // Fails if the owner has already ended the connection.
            static_cast<void>(socket.send(message.data(), message.size(), give_up));
        }
    }
    grape_db* client = nullptr;
    while (client == nullptr) client = open(path);  // until the connections have ended
    EXPECT_TRUE(is_ok(upsert(client, 1)));
    EXPECT_NE(ask(client, R"({"verify": {}})").find(R"("problems":[])"), std::string::npos);
}

}  // namespace
}  // namespace grape::test
