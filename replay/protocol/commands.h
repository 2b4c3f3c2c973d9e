// The commands that a debugger or a recorder gives an agent. Those for saving a rank are in
// flight_protocol.h, and that for a long history is in history_protocol.h.
#pragma once

#include "replay/protocol/agent_protocol.h"
#include "replay/protocol/wire.h"

namespace stopline::agent {

namespace detail {

/// Only its type is used, which is that of the parameter of a lambda.
template <typename Handler, typename Parameter>
std::remove_cvref_t<Parameter> parameterOf(void (Handler::*)(Parameter) const);

} // namespace detail

/// A plain value that carries one command of any type. Each type has a unique `kName`, and fields() unless it
/// is empty.
class Command {
  public:
    /// It has no type, and no table has a handler for it.
    Command() = default;
    template <typename Type, typename = decltype(Type::kName)>
    Command(const Type& command) : m_name(Type::kName), m_arguments(wire::encode(command)) {}

    /// From the body of a frame. Another body gives a command of no type.
    [[nodiscard]] static Command decode(std::string_view body) {
        return wire::decode<Command>(body).value_or(Command());
    }
    [[nodiscard]] std::string encode() const { return wire::encode(*this); }

    [[nodiscard]] const std::string& name() const { return m_name; }
    template <typename Type>
    [[nodiscard]] bool is() const {
        return m_name == Type::kName;
    }
    /// Nothing if it carries another type.
    template <typename Type>
    [[nodiscard]] std::optional<Type> as() const {
        return is<Type>() ? wire::decode<Type>(m_arguments) : std::nullopt;
    }
    /// The arguments are a service's table, with one lambda for each type of command. It calls the lambda
    /// whose parameter has the carried type, and returns false if there is none.
    template <typename... Handlers>
    bool dispatch(const Handlers&... handlers) const {
        return (offerTo(handlers) || ...);
    }

  private:
    template <typename Handler>
    bool offerTo(const Handler& handler) const {
        const auto command = as<decltype(detail::parameterOf(&Handler::operator()))>();
        if (command) {
            handler(*command);
        }
        return command.has_value();
    }

    std::string m_name;
    std::string m_arguments;

  public:
    auto fields() { return std::tie(m_name, m_arguments); }
};

namespace commands {

// On Channel::Command.

struct OpenGate {
    static constexpr std::string_view kName = "opengate";
};

struct SetThreshold {
    static constexpr std::string_view kName = "threshold";
    std::uint64_t event = 0;
    auto fields() { return std::tie(event); }
};

/// Ends the hold at the threshold.
struct Release {
    static constexpr std::string_view kName = "release";
};

/// Channel::Order has brought the whole order log.
struct PublishOrder {
    static constexpr std::string_view kName = "wholeorder";
};

/// Later pulls will ask for excerpts of this many events. 0 says that none will.
struct ExpectExcerpts {
    static constexpr std::string_view kName = "excerpts";
    std::uint64_t events = 0;
    auto fields() { return std::tie(events); }
};

struct LeaveOrder {
    static constexpr std::string_view kName = "leaveorder";
};

struct Stop {
    static constexpr std::string_view kName = "stop";
};

struct CheckStuckGdb {
    static constexpr std::string_view kName = "stuckgdb";
    bool isFirst = false;
    auto fields() { return std::tie(isFirst); }
};

struct RestartGdb {
    static constexpr std::string_view kName = "newgdb";
    bool resumesRank = false;
    auto fields() { return std::tie(resumesRank); }
};

struct Kill {
    static constexpr std::string_view kName = "kill";
};

/// Nothing more will be read of a rank that has ended.
struct Finish {
    static constexpr std::string_view kName = "finish";
};

/// The agent stays for the checkpoints of a rank that has exited.
struct Retire {
    static constexpr std::string_view kName = "retire";
};

/// Asks for the State, even if it has not changed.
struct Poll {
    static constexpr std::string_view kName = "poll";
};

// On Channel::Rewind.

/// The rank is about to leave this stop.
struct MarkStop {
    static constexpr std::string_view kName = "markstop";
    std::uint64_t number = 0;
    /// The pointer of a past process's stopped thread, or zero for the main thread.
    std::uint64_t worker = 0;
    auto fields() { return std::tie(number, worker); }
};

struct HoldAtCall {
    static constexpr std::string_view kName = "hold";
    std::uint64_t call = 0;
    auto fields() { return std::tie(call); }
};

/// Starts the gdb for past processes ahead of a move, if there is room.
struct WarmUpGdb {
    static constexpr std::string_view kName = "warm";
};

/// Lays checkpoints by a shadow replay.
struct PlanShadow {
    static constexpr std::string_view kName = "shadow";
    std::uint64_t event = 0;
    bool onlyForLongGaps = false;
    auto fields() { return std::tie(event, onlyForLongGaps); }
};

/// So many ranks of the host are about to move.
struct AnnounceMovers {
    static constexpr std::string_view kName = "movers";
    std::uint64_t count = 0;
    auto fields() { return std::tie(count); }
};

/// Lists the new messages, and keeps the checkpoints so far.
struct ListMessages {
    static constexpr std::string_view kName = "messages";
};

/// Replays the sends between two events.
struct Regenerate {
    static constexpr std::string_view kName = "regenerate";
    std::uint64_t from = 0;
    std::uint64_t to = 0;
    auto fields() { return std::tie(from, to); }
};

struct CancelRegenerations {
    static constexpr std::string_view kName = "cancel";
};

/// For a past process whose PastConfig defers gdb.
struct StartGdb {
    static constexpr std::string_view kName = "gdb";
};

/// For a past process.
struct AwaitWorkers {
    static constexpr std::string_view kName = "workers";
};

/// The answer comes on Channel::Modules.
struct SendModules {
    static constexpr std::string_view kName = "modules";
};

/// The answer is DataHeader::Kind::Blocks.
struct SendBlocks {
    static constexpr std::string_view kName = "blocks";
    std::uint64_t from = 0;
    auto fields() { return std::tie(from); }
};

} // namespace commands

} // namespace stopline::agent
