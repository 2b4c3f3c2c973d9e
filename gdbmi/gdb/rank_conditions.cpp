#include "gdbmi/gdb/rank_conditions.h"

#include "gdbmi/gdb/gdb_requests.h"
#include "gdbmi/gdb/gdb_values.h"

#include <QJsonDocument>

namespace stopline::mi {

namespace {

/// callHelper() would be refused, because the rank counts as running.
QByteArray patchesCall(const char* function, const QJsonArray& arguments) {
    return "stopline-call patches." + QByteArray(function) + ' ' +
           QJsonDocument(arguments).toJson(QJsonDocument::Compact).toHex();
}

Command patchesCommand(const char* function, const QJsonArray& arguments) {
    constexpr std::chrono::minutes kCompilingDeadline{3};
    return {.text = "-interpreter-exec console \"" + patchesCall(function, arguments) + '"',
            .captureConsole = true,
            .deadline = kCompilingDeadline};
}

} // namespace

bool RankConditions::stopAtNextHit() {
    if (!m_hasCandidates || m_gdb.state() != GdbState::Running) {
        return false;
    }
    m_gdb.console(QString::fromLatin1(patchesCall("stop_at_next_hit", {})), {});
    return true;
}

void RankConditions::beforeResume(Resume how) {
    if (m_hasCandidates) { // it fails in a gdb without Python, which then keeps the conditions
        callHelper(m_gdb, {}, "patches.before_resume", {m_patches && how == Resume::Continue},
                   [](const Result<QJsonValue>&) {});
    }
}

void RankConditions::beforeUnseenResume(const Post& post) const {
    if (m_hasCandidates) {
        post(patchesCommand("before_unseen_resume", {}));
    }
}

bool RankConditions::takeMessage(std::string_view line) {
    constexpr std::string_view kMark = "stopline-patches ";
    if (!line.starts_with(kMark)) {
        return false;
    }
    line.remove_prefix(kMark.size());
    const QJsonArray words = QJsonDocument::fromJson(QByteArray::fromStdString(std::string(line))).array();
    const QString kind = words.at(0).toString();
    if (kind == u"examine") {
        m_examinesStops = true;
    } else if (kind == u"ignored") {
        emit hitsIgnored(words.at(1).toInt(), words.at(2).toInt());
    } else if (kind == u"slow") {
        emit slow(words.at(1).toInt(), words.at(2).toInt(), words.at(3).toString());
    }
    return true;
}

void RankConditions::examine(const Record& stop, const Post& post,
                             const std::function<void(const Outcome&)>& then) {
    const StopEvent seen = toStopEvent(stop);
    Command command =
        patchesCommand("examine_stop", {seen.threadId, toText(stop["reason"].text()), seen.signalName});
    command.handler = [seen, post, then](const Result<Answer>& answer) {
        const QString output = answer ? answer.value().console : QString();
        const auto says = [&output](QStringView word) {
            return output.contains(QStringLiteral("stopline-reply [\"%1\"]").arg(word));
        };
        Outcome outcome{seen, says(u"resume")};
        if (outcome.resumes || says(u"own") || says(u"paused")) {
            outcome.event = {};
            outcome.event.threadId = seen.threadId;
        }
        if (says(u"paused")) {
            outcome.event.cause = StopCause::SignalReceived;
            outcome.event.signalName = QStringLiteral("SIGSTOP");
            outcome.event.threadId = 1;
        }
        if (outcome.resumes || !(says(u"own") || says(u"paused") || says(u"moved"))) {
            then(outcome);
            return;
        }
        Command frame{.text = "-stack-info-frame --thread " + QByteArray::number(outcome.event.threadId) +
                              " --frame 0"};
        frame.handler = [outcome, then](const Result<Answer>& found) mutable {
            if (found) {
                outcome.event.frame = toFrame(found.value().record["frame"]);
            }
            then(outcome);
        };
        post(std::move(frame));
    };
    post(std::move(command));
}

} // namespace stopline::mi
