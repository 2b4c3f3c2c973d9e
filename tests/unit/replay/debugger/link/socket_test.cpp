#include "replay/debugger/link/agent_socket.h"

#include <QCoreApplication>
#include <QDeadlineTimer>

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <thread>

namespace stopline::agent {
namespace {

struct SocketEnd {
    explicit SocketEnd(int descriptor)
        : socket(new AgentSocket(descriptor, {[this](std::string_view bytes) { onBytes(bytes); },
                                              [this](int error) { errors.push_back(error); }})) {}
    ~SocketEnd() = default;
    SocketEnd(const SocketEnd&) = delete;
    SocketEnd& operator=(const SocketEnd&) = delete;

    std::unique_ptr<AgentSocket> socket;
    std::string received;
    std::vector<int> errors;
    std::function<void(std::string_view)> onBytes = [this](std::string_view bytes) { received += bytes; };
};

std::array<int, 2> connectedPair() {
    std::array<int, 2> pair{};
    EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, pair.data()), 0);
    return pair;
}

bool turnLoopUntil(const std::function<bool()>& done) {
    for (const QDeadlineTimer deadline(30'000); !done() && !deadline.hasExpired();) {
        QCoreApplication::processEvents();
    }
    return done();
}

TEST(AgentSocket, SendsMoreThanTheKernelTakesInOrderAndThenReportsTheEnd) {
    const auto pair = connectedPair();
    SocketEnd one(pair[0]);
    SocketEnd other(pair[1]);
    std::string all;
    for (char letter = 'a'; letter <= 'z'; ++letter) {
        const std::string part(200'001, letter);
        one.socket->write(part);
        all += part;
    }
    ASSERT_TRUE(turnLoopUntil([&] { return other.received.size() == all.size(); }));
    EXPECT_TRUE(other.received == all);
    other.socket->write("last words");
    other.socket->close();
    ASSERT_TRUE(turnLoopUntil([&] { return !one.errors.empty(); }));
    EXPECT_EQ(one.received, "last words");
    EXPECT_EQ(one.errors, std::vector{0});
    EXPECT_TRUE(other.errors.empty());
    EXPECT_FALSE(one.socket->isOpen());
}

TEST(AgentSocket, AReceiverMayDestroyAllSocketsThatAreReady) {
    const auto pair = connectedPair();
    SocketEnd one(pair[0]);
    SocketEnd other(pair[1]);
    int calls = 0;
    one.onBytes = other.onBytes = [&](std::string_view) {
        ++calls;
        one.socket.reset();
        other.socket.reset();
    };
    one.socket->write("a");
    other.socket->write("b");
    ASSERT_TRUE(turnLoopUntil([&] { return calls > 0; }));
    QCoreApplication::processEvents();
    EXPECT_EQ(calls, 1);
}

TEST(AgentSocket, ASlowReceiverLetsTheEventLoopRunBeforeTheNextOne) {
    const auto pair = connectedPair();
    SocketEnd one(pair[0]);
    SocketEnd other(pair[1]);
    std::string order;
    one.onBytes = other.onBytes = [&](std::string_view) {
        order += "receiver ";
        std::this_thread::sleep_for(std::chrono::milliseconds(20)); // longer than a turn
        QMetaObject::invokeMethod(
            QCoreApplication::instance(), [&] { order += "loop "; }, Qt::QueuedConnection);
    };
    one.socket->write("a");
    other.socket->write("b");
    ASSERT_TRUE(turnLoopUntil([&] { return std::ranges::count(order, ' ') == 4; }));
    EXPECT_EQ(order, "receiver loop receiver loop ");
}

TEST(AgentSocket, AWokenReceiverIsCalledBeforeTheEnd) {
    const auto pair = connectedPair();
    SocketEnd one(pair[0]);
    one.onBytes = [&](std::string_view bytes) { one.received += "[" + std::string(bytes) + "]"; };
    one.socket->wakeReceiver();
    ::close(pair[1]);
    EXPECT_EQ(one.received, "");
    ASSERT_TRUE(turnLoopUntil([&] { return !one.errors.empty(); }));
    EXPECT_EQ(one.received, "[]");
}

} // namespace
} // namespace stopline::agent
