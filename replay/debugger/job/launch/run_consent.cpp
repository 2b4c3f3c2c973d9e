#include "replay/debugger/job/launch/run_consent.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/debugger/job/launch/replay_launch.h"
#include "replay/debugger/job/recorder/recording_seal.h"

#include <QFileInfo>
#include <QPointer>

#include <cstdio>
#include <map>
#include <utility>
#include <vector>

namespace stopline::replay {

namespace {

RunConsent::Asker& consentAsker() {
    static RunConsent::Asker asker;
    return asker;
}

bool isGivenInAdvance = false;

} // namespace

struct RunConsent::Decision {
    struct Request {
        QPointer<const QObject> requester;
        Answer then;
    };

    void settle(bool yes) {
        given = given || yes;
        for (const Request& one : std::exchange(waiting, {})) {
            if (one.requester) {
                one.then(yes);
            }
        }
    }
    void require() const {
        STOPLINE_ASSERT(given, "nothing runs from a recording before RunConsent has allowed it");
    }

    bool given = false;
    bool refusalShown = false;
    std::vector<Request> waiting; ///< they share one question
};

void RunConsent::setAsker(Asker asker) {
    consentAsker() = std::move(asker);
}

void RunConsent::giveInAdvance() {
    isGivenInAdvance = true;
}

bool RunConsent::wasGivenInAdvance() {
    return isGivenInAdvance;
}

QString RunConsent::refusalOf(QString question) {
    return question.replace(QLatin1String("\n\n"), QLatin1String("\n")) +
           QObject::tr("\nNobody can be asked here, so it has not run. The option --yes gives the consent.");
}

RunConsent::Decision& RunConsent::decisionOn(const RecordingFile& file) {
    static std::map<std::string, Decision> decisions;
    return decisions[fingerprintOf(file)];
}

RunConsent::RunConsent(const QString& path, const RecordingFile& file)
    : m_path(path), m_decision(&decisionOn(file)) {
    m_decision->given = m_decision->given || isOwnRecording(path, file);
}

void RunConsent::request(const QString& command, const QObject& requester, const Answer& then) const {
    if (!m_decision->given && isGivenInAdvance) {
        std::fprintf(stderr, "stopline: Running the command stored in %s: %s\n",
                     qUtf8Printable(printable(m_path)), qUtf8Printable(command));
        m_decision->given = true;
    }
    if (m_decision->given) {
        then(true);
        return;
    }
    const QString question =
        QObject::tr(
            "%1 is not known as one of your recordings. Replaying it runs this command as you:\n\n%2\n\n"
            "The recording can also supply the command's input and the contents of files. Run it only "
            "if you trust its source.")
            .arg(printable(QFileInfo(m_path).fileName()), command);
    if (!consentAsker()) {
        if (!std::exchange(m_decision->refusalShown, true)) {
            std::fprintf(stderr, "stopline: %s\n", qUtf8Printable(refusalOf(question)));
        }
        then(false);
        return;
    }
    // These have given up on their question.
    std::erase_if(m_decision->waiting, [&requester](const Decision::Request& one) {
        return !one.requester || one.requester == &requester;
    });
    m_decision->waiting.push_back({&requester, then});
    if (m_decision->waiting.size() == 1) {
        consentAsker()(question, std::bind_front(&Decision::settle, m_decision));
    }
}

bool RunConsent::needsAnswer() const {
    return !m_decision->given && !isGivenInAdvance;
}

bool RunConsent::requestNow(const QString& command) const {
    request(command, QObject(), [](bool) {});
    return m_decision->given;
}

void RunConsent::assumeOwn() const {
    m_decision->given = true;
}

void RunConsent::require() const {
    m_decision->require();
}

void RunConsent::require(const RecordingFile& file) {
    decisionOn(file).require();
}

} // namespace stopline::replay
