// An execution departs from the recorded one as a block of memory is elsewhere, or for another reason: what
// is said of addresses then.
//
// usage: byaddress PROGRAM shown|hidden|sent|plain [LAUNCHER]
#include "tests/e2e/session_support.h"

#include "tracelib/format/mapping.h"

#include <QCoreApplication>
#include <QFile>
#include <QRegularExpression>
#include <QTemporaryDir>

using namespace stopline;
using namespace stopline::replay;
using namespace stopline::test;

namespace {

constexpr int kSeconds = 100; ///< that one execution may take

/// What the program does by what the file says, and what is said of that, as regular expressions.
struct Case {
    const char* recorded; ///< the file's content
    const char* executed;
    quint32 noted;
    const char* text;
    const char* remedy;
    const char* memory; ///< of the departure
};

// A block from the heap, and one that is mapped for itself.
constexpr const char* kSmall = "1000";
constexpr const char* kLarge = "41943040";

constexpr const char* kMoved =
    "the heap is not where it was: the buffer of event 3 was at 0x5[0-9a-f]{11} in the recording and is at "
    "0x7[0-9a-f]{11} now";
constexpr const char* kGoOn = " The diagram now shows this execution; you can go on from here\\.";

Case caseOf(const QString& how) {
    static const std::string kDeparts =
        "The re-execution departs from the recording: rank 1, event 7 \\(byaddress\\.c:\\d+\\): recorded "
        "MPI_Send to 0 tag 1 4 B, now MPI_Send to 0 tag 2 4 B";
    static const std::string kRest =
        "a changed file, an unrecorded clock or random number, or the order of threads or one-sided accesses\\.";
    static const std::string kDecided = "Replay has reproduced the message order\\. ";
    static const std::string kAddresses =
        "Heap addresses have changed, which matters if the program sorts, hashes, prints or sends pointers\\. "
        "Use indices instead, or allocate before MPI_Init\\. Otherwise the cause may be ";
    if (how == u"shown") {
        static const std::string text = kDeparts + "; " + kMoved;
        static const std::string remedy = kDecided + kAddresses + kRest + kGoOn;
        return {kSmall, kLarge, 0, text.c_str(), remedy.c_str(), kMoved};
    }
    if (how == u"hidden") {
        static const std::string remedy = kDecided + "The cause may be " + kRest +
                                          " It may also be a heap address: the heap has differed from the "
                                          "recording since event [23] or earlier\\." + kGoOn;
        return {kSmall, kLarge, trace::kNoteSent, kDeparts.c_str(), remedy.c_str(), ""};
    }
    if (how == u"sent") {
        static const std::string text = "What rank 1 sends is not what it sent in the recording: it differs "
                                        "at event 8193 \\(byaddress\\.c:\\d+\\); "
                                        "the first difference may be earlier; " +
                                        std::string(kMoved);
        static const std::string remedy =
            "The calls are the same, but their data differs\\. " + kAddresses +
            "a random number, a process id or uninitialised memory\\." + kGoOn;
        return {kSmall, kLarge, trace::kNoteSent, text.c_str(), remedy.c_str(), kMoved};
    }
    static const std::string text =
        "The re-execution departs from the recording: rank 1, event 3 \\(byaddress\\.c:\\d+\\): recorded "
        "MPI_Send to 0 tag 1 4 B, now MPI_Send to 0 tag 2 4 B";
    static const std::string remedy =
        kDecided + "The cause may be " + kRest + " Up to event 2 the heap was as in the recording\\." + kGoOn;
    return {"1", "2", trace::kNoteSent, text.c_str(), remedy.c_str(), ""};
}

bool isText(const char* expected, const QString& text, const char* what) {
    const QRegularExpression form(QRegularExpression::anchoredPattern(QLatin1StringView(expected)));
    if (form.match(text).hasMatch()) {
        return true;
    }
    out << "FAILED: the " << what << " is\n    " << text << "\n  and not\n    " << expected << Qt::endl;
    return false;
}

bool write(const QString& path, const char* content) {
    QFile file(path);
    if (file.open(QIODevice::WriteOnly) && file.write(content) > 0) {
        return true;
    }
    out << "FAILED: " << path << " cannot be written" << Qt::endl;
    return false;
}

bool departs(const QStringList& words, const Case& expected) {
    const QTemporaryDir directory;
    const QString file = directory.filePath(QStringLiteral("input"));
    LaunchSpec spec;
    spec.program = words.at(1);
    spec.arguments = {file, words.at(2)};
    spec.ranks = 2;
    spec.alsoNoted = expected.noted;
    if (words.size() > 3) {
        spec.launcher = words.at(3);
    }
    Session session;
    bool ended = false;
    QStringList texts, remedies;
    Departure departure;
    QObject::connect(&session.api().events, &SessionEvents::jobEnded, &session.api().events, [&] { ended = true; });
    QObject::connect(&session.api().events, &SessionEvents::departed, &session.api().events,
                     [&](const Departure& found) { departure = found; });
    QObject::connect(&session.api().events, &SessionEvents::message, &session.api().events,
                     [&](Severity severity, const QString& text, const QString& remedy) {
                         if (severity == Severity::Error) {
                             texts << text;
                             remedies << remedy;
                         }
                     });
    session.api().job.setLaunch(spec);
    bool good = write(file, expected.recorded);
    if (good) {
        session.api().control.run();
        good = waitFor([&] { return ended; }, kSeconds) && write(file, expected.executed);
    }
    if (good) {
        session.api().control.replay();
        good = waitFor([&] { return departure.event.value() != 0; }, kSeconds);
    }
    if (!good) {
        printStates(session);
        out << "FAILED: it does not go as it should" << Qt::endl;
    } else {
        good = isText(expected.text, texts.value(0), "text");
        good = isText(expected.remedy, remedies.value(0), "remedy") && good;
        good = isText(expected.memory, departure.memory, "memory of the departure") && good;
    }
    endJob(session);
    return good;
}

} // namespace

int main(int argc, char** argv) {
    QCoreApplication application(argc, argv);
    const QStringList words = QCoreApplication::arguments();
    if (words.size() < 3) {
        out << "usage: byaddress PROGRAM shown|hidden|sent|plain [LAUNCHER]" << Qt::endl;
        return 2;
    }
    return departs(words, caseOf(words.at(2))) ? 0 : 1;
}
