// stopline-seeker DESCRIPTOR GDB [log]: searches the past of one rank for its agent, which is its parent.
// DESCRIPTOR is the agent's trace::DataControl, and standard input is a socket to the agent. This is a
// process of its own, because the agent would collect the ptrace stops of its children.
// With one of the options in kTools, it answers one question of gdb's helpers or of the agent, and exits.
#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/debuginfo/function_labels.h"
#include "gdbmi/debuginfo/process_image.h"
#include "gdbmi/source/source_file.h"
#include "replay/protocol/agent_frames.h"
#include "replay/protocol/background_protocol.h"
#include "replay/protocol/rewind_protocol.h"
#include "replay/protocol/wire.h"
#include "replay/seeker/main/all_questions.h"
#include "replay/seeker/mechanisms/condition/condition_compiler.h"
#include "replay/seeker/questions/bounds/store_remark.h"
#include "replay/seeker/questions/description/instruction_list.h"
#include "replay/seeker/questions/description/line_description.h"
#include "replay/seeker/questions/description/questions.h"
#include "replay/seeker/questions/dispatch/seeker.h"
#include "replay/seeker/questions/memory/race_audit.h"
#include "replay/seeker/questions/over_time/formulas.h"
#include "replay/seeker/questions/over_time/set_reading.h"
#include "replay/seeker/questions/peek/peek.h"
#include "replay/seeker/questions/process_state/operand_names.h"

#include <charconv>
#include <csignal>
#include <cstdio>
#include <fcntl.h>
#include <iostream>
#include <iterator>
#include <mutex>
#include <poll.h>
#include <span>
#include <sys/prctl.h>
#include <sys/time.h>

namespace {

using namespace stopline;
using agent::DataHeader;

volatile std::sig_atomic_t progressIsDue = 0;
enum class Priority : std::uint8_t { Command, Background, Overtaken };
std::atomic<Priority> queryPriority = Priority::Command;

void sendFrame(agent::Channel channel, std::string_view body) {
    static std::mutex sending; // worker threads write to the debug log
    const std::scoped_lock lock(sending);
    const std::string frame = agent::encodeFrame(channel, {}, body);
    for (std::string_view rest = frame; !rest.empty();) {
        const ssize_t sent = ::write(STDIN_FILENO, rest.data(), rest.size());
        if (sent < 0 && errno != EINTR) {
            ::_exit(0);
        }
        rest.remove_prefix(static_cast<std::size_t>(std::max<ssize_t>(sent, 0)));
    }
}

void sendToAgent(DataHeader header, std::string_view body) {
    sendFrame(agent::Channel::Data, agent::encodeData(header, body));
}

void connectDiagnostics(bool log) {
    // It becomes the error of the query. It is no SearchError, which some searches catch.
    diagnostics::setAssertionHandler([](const std::string& text) { throw std::logic_error(text); });
    if (log) {
        diagnostics::setLogSink([](std::string_view source, std::string_view text) {
            sendFrame(agent::Channel::Log, diagnostics::encodeLogLine(source, text));
        });
    }
}

/// The timer interrupts waits for a probe. An interval of 0 stops it.
void setProgressTimer(std::chrono::microseconds interval) {
    const timeval period{0, interval.count()};
    const itimerval timer{period, period};
    ::setitimer(ITIMER_REAL, &timer, nullptr);
}

void prepareProcess() {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    for (const char* name : {"DEBUGINFOD_URLS", "LD_PRELOAD"}) {
        ::unsetenv(name);
    }
    ::setenv("PYTHONDONTWRITEBYTECODE", "1", 1);
    struct sigaction action {};
    action.sa_handler = [](int) { progressIsDue = 1; };
    ::sigaction(SIGALRM, &action, nullptr);
    sigset_t wanted; // the launcher's signals stay blocked, as they are in the agent
    ::sigemptyset(&wanted);
    ::sigaddset(&wanted, SIGALRM);
    ::sigaddset(&wanted, SIGCHLD);
    ::sigprocmask(SIG_UNBLOCK, &wanted, nullptr);
}

void giveWayToNextQuery() {
    if (progressIsDue != 0) {
        progressIsDue = 0;
        if (pollfd input{STDIN_FILENO, POLLIN, 0}; ::poll(&input, 1, 0) > 0) {
            queryPriority = Priority::Overtaken;
        }
    }
    if (queryPriority == Priority::Overtaken) {
        throw std::runtime_error("cancelled");
    }
}

void reportProgress(const seek::Inquiry& inquiry) {
    if (inquiry.order.verifier != 0) {
        return; // the agent kills it to cancel
    }
    if (inquiry.control.cancelledQuery.load() >= inquiry.context.number) {
        throw std::runtime_error("cancelled");
    }
    if (queryPriority != Priority::Command) {
        giveWayToNextQuery();
    } else if (progressIsDue != 0) {
        progressIsDue = 0;
        sendToAgent({DataHeader::Kind::QueryProgress, inquiry.context.number},
                    "at event " + std::to_string(inquiry.event) + ", " +
                        (inquiry.activity.empty()
                             ? std::to_string(inquiry.coverage.percent()) + "% of its history replayed"
                             : inquiry.activity));
    }
}

/// Snapshots give way to the checkpoints of a job that goes on, and end after a while in any case.
void awaitQuery(seek::Seeker& seeker, const trace::DataControl& control) {
    constexpr int kLookMs = 250;
    constexpr int kIdleMs = 120'000;
    pollfd input{STDIN_FILENO, POLLIN, 0};
    for (int waited = 0; ::poll(&input, 1, kLookMs) <= 0 &&
                         seeker.trimSnapshots(waited < kIdleMs ? control.spareBytes.load() : 0);) {
        waited += kLookMs;
    }
}

void answerInBackground(seek::Inquiry& inquiry, seek::Seeker& seeker, const seek::QuestionTable& questions,
                        memory::RaceAudit& races, const seek::Query& outer, bool isOvertaken) {
    seek::Query query = outer.as<seek::BackgroundRequest>().value_or(seek::BackgroundRequest()).inner;
    query.mark = outer.mark;
    query.libraries = outer.libraries;
    seek::searchedBuild = query.mark.build;
    queryPriority = isOvertaken || query.name().empty() ? Priority::Overtaken : Priority::Background;
    setProgressTimer(std::chrono::milliseconds(5));
    seek::Answer answer = races.audited([&] { return seeker.answer(questions.find(query), query); });
    setProgressTimer({});
    if (const trust::Doubt& doubt = inquiry.trust.doubt; doubt.sign != trust::Sign::None) {
        answer.doubts.insert(doubt.reason);
    }
    if (queryPriority.exchange(Priority::Command) == Priority::Overtaken ||
        inquiry.control.cancelledQuery.load() >= inquiry.context.number) {
        races.forgetLastQuery();
        answer = {};
        answer.error = "has given way to another query";
        answer.dropped = seek::Answer::Dropped::GaveWay;
    }
    sendToAgent({DataHeader::Kind::Answer, inquiry.context.number}, wire::encode(answer));
}

void serve(trace::DataControl& control, const char* gdb) {
    seek::Inquiry inquiry{control};
    inquiry.tick = [&inquiry] { reportProgress(inquiry); };
    inquiry.gdb = gdb;
    inquiry.publish = [&inquiry](const seek::Answer& part) {
        sendToAgent({DataHeader::Kind::PartialAnswer, inquiry.context.number}, wire::encode(part));
    };
    seek::Seeker seeker(inquiry);
    if (const char* mode = std::getenv("STOPLINE_CONDITIONS");
        mode == nullptr || std::string_view(mode) != "gdb") {
        inquiry.writeFilter = condition::filterWriterFor(seeker.search().image().files());
        inquiry.copyLoop = condition::copyLoop;
    }
    inquiry.remarkOnStore = std::bind_front(bounds::remarkOnStore, std::cref(seeker.search()));
    const seek::QuestionTable questions = seek::allQuestions(inquiry, seeker.search());
    memory::RaceAudit races(inquiry, seeker.search());
    memory::RaceAudit backgroundRaces(inquiry, seeker.search()); // it must not spend the commands' time
    agent::FrameReader reader;
    while (true) {
        awaitQuery(seeker, control);
        char buffer[65536];
        const ssize_t got = ::read(STDIN_FILENO, buffer, sizeof buffer);
        if (got <= 0) {
            return;
        }
        reader.append({buffer, static_cast<std::size_t>(got)});
        std::vector<agent::Frame> frames;
        for (agent::Frame frame; reader.next(frame);) {
            frames.push_back(frame);
        }
        for (const agent::Frame& frame : frames) {
            const std::size_t used =
                frame.body.copy(reinterpret_cast<char*>(&inquiry.context), sizeof inquiry.context);
            const auto query = wire::decode<seek::Query>(std::string_view(frame.body).substr(used));
            if (!query) {
                return;
            }
            inquiry.trust = {};
            inquiry.checkEnd = {};
            if (query->is<seek::BackgroundRequest>()) {
                answerInBackground(inquiry, seeker, questions, backgroundRaces, *query,
                                   &frame != &frames.back());
                continue;
            }
            setProgressTimer(std::chrono::milliseconds(200));
            seek::searchedBuild = query->mark.build;
            seek::Answer answer =
                races.audited([&] { return seeker.answer(questions.find(*query), *query); });
            const bool isCancelled =
                inquiry.order.verifier == 0 && control.cancelledQuery.load() >= inquiry.context.number;
            if (isCancelled && !answer.error.empty()) {
                answer.dropped = seek::Answer::Dropped::GaveWay;
            }
            if (inquiry.trust.hasReplayed() && seek::searchedBuild == 0) {
                sendToAgent({DataHeader::Kind::Trust, inquiry.context.number}, wire::encode(inquiry.trust));
            }
            sendToAgent({DataHeader::Kind::Answer, inquiry.context.number}, wire::encode(answer));
            setProgressTimer({});
        }
    }
}

using Arguments = std::span<char*>;

std::vector<std::string> copied(Arguments arguments) {
    return {arguments.begin(), arguments.end()};
}

int printText(const std::string& text) {
    return std::cout << text << std::flush ? 0 : 2;
}

std::string readInput() {
    return {std::istreambuf_iterator<char>(std::cin), {}};
}

int printStatements(Arguments arguments) {
    const std::string path = arguments[0];
    const std::string text = source::readText(path);
    return printText(
        source::SourceFile(text, source::formOf(path, text, std::string_view(arguments[1]) == "fortran"))
            .listing());
}

int printInstructions(Arguments arguments) {
    return printText(description::listInstructions(readInput(), std::strtoull(arguments[0], nullptr, 10)));
}

int printNames(Arguments /*arguments*/) {
    prepareProcess();
    const auto request = verify::OperandRequest::parse(std::cin);
    return request ? printText(verify::proposeOperandNames(*request)) : 2;
}

int servePeek(Arguments /*arguments*/) {
    prepareProcess();
    const auto request = wire::decode<peek::Request>(readInput());
    return request ? printText(wire::encode(peek::answerPeek(*request))) : 2;
}

int serveSets(Arguments /*arguments*/) {
    prepareProcess();
    const auto request = wire::decode<states::SetsRequest>(readInput());
    return request ? printText(wire::encode(states::readSets(*request))) : 2;
}

int serveComputation(Arguments /*arguments*/) {
    const auto request = wire::decode<states::Computation>(readInput());
    return request ? printText(wire::encode(states::computeFormulas(*request))) : 2;
}

/// A question that needs no history. `run` gets the arguments after the option, and returns the exit code.
struct Tool {
    std::string_view option;
    std::size_t fewestArguments;
    std::size_t mostArguments;
    int (*run)(Arguments);
};

constexpr Tool kTools[] = {
    // description/questions.h has the arguments of these two.
    {"--describe", 5, SIZE_MAX,
     [](Arguments words) { return printText(description::answerQuestion(copied(words)) + '\n'); }},
    {"--reduce", 2, SIZE_MAX,
     [](Arguments words) { return printText(description::reduceArrays(copied(words), stdin) + '\n'); }},
    // PID FILE LINE ADDRESS...
    {"--line", 3, SIZE_MAX,
     [](Arguments words) { return printText(description::describeLine(copied(words)) + '\n'); }},
    // compileCondition() has the arguments.
    {"--condition", 7, SIZE_MAX,
     [](Arguments words) { return printText(condition::compileCondition(words)); }},
    // NAME
    {"--function", 1, 1, [](Arguments words) { return printText(debuginfo::functionLabel(words[0])); }},
    // FILE c|fortran
    {"--statements", 2, 2, printStatements},
    // ADDRESS, with the code on standard input
    {"--instructions", 1, 1, printInstructions},
    // The remaining ones read their request from standard input.
    {"--names", 0, 0, printNames},
    {peek::kPeekOption, 0, 0, servePeek},
    {states::kSetsOption, 0, 0, serveSets},
    {states::kComputeOption, 0, 0, serveComputation},
};

/// Returns -1 unless the word is a number.
int descriptorNamed(std::string_view word) {
    int number = -1;
    const char* end = word.data() + word.size();
    return std::from_chars(word.data(), word.data() + word.size(), number).ptr == end ? number : -1;
}

} // namespace

int main(int argc, char** argv) {
    for (const Tool& tool : kTools) {
        if (argc >= 2 && argv[1] == tool.option) {
            const Arguments arguments(argv + 2, argv + argc);
            if (arguments.size() >= tool.fewestArguments && arguments.size() <= tool.mostArguments) {
                return tool.run(arguments);
            }
        }
    }
    const int file = argc == 3 || argc == 4
                         ? ::open(process::descriptorLink(::getppid(), descriptorNamed(argv[1])).c_str(),
                                  O_RDWR | O_CLOEXEC)
                         : -1;
    void* control = ::mmap(nullptr, sizeof(trace::DataControl), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (control == MAP_FAILED) {
        std::fputs("stopline-seeker is started by stopline-agent.\n", stderr);
        return 2;
    }
    prepareProcess();
    connectDiagnostics(argc == 4);
    serve(*static_cast<trace::DataControl*>(control), argv[2]);
    return 0;
}
