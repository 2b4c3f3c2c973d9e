#include "app/script/text.h"

#include "replay/model/describe/words.h"
#include "replay/model/symbols/function_label.h"

#include <QFileInfo>
#include <QLocale>
#include <QStringList>

#include <algorithm>

namespace stopline::app {

using namespace replay;

namespace {

/// What was last known of a rank is all there is while its gdb or agent says nothing.
QString withSilence(const QString& state, const RankView& view) {
    return view.silent ? QStringLiteral("%1, debugger silent").arg(state) : state;
}

} // namespace

std::optional<QVector<int>> parseRankSet(const QString& text) {
    constexpr int kMostInRange = 1 << 20;
    QVector<int> ranks;
    for (QString part : text.split(u',')) {
        part.replace(QStringLiteral(".."), QStringLiteral("-"));
        const qsizetype slash = part.indexOf(u'/');
        const int stride = slash < 0 ? 1 : part.mid(slash + 1).toInt();
        const QStringList ends = part.left(slash).split(u'-');
        if (stride < 1 || stride > kMostInRange || (slash >= 0 && ends.size() == 1)) {
            return std::nullopt;
        }
        // A range is of one job, which is named once: 1:0-3.
        const QString job = ends.first().left(ends.first().indexOf(u':') + 1);
        const auto first = replay::rankOfName(ends.first().trimmed().toStdString());
        const auto last = ends.size() == 1 ? first : replay::rankOfName((job + ends.last()).simplified().toStdString());
        if (ends.size() > 2 || !first || !last || *last < *first || last->value() - first->value() >= kMostInRange) {
            return std::nullopt;
        }
        for (qint64 rank = first->value(); rank <= last->value(); rank += stride) {
            ranks << int(rank);
        }
    }
    std::sort(ranks.begin(), ranks.end());
    ranks.erase(std::unique(ranks.begin(), ranks.end()), ranks.end());
    return ranks;
}

QString shortFunction(const QString& fullName) {
    const QString name = replay::functionLabel(fullName);
    qsizetype begin = 0;
    qsizetype end = name.size();
    int depth = 0; // of brackets: what is in them is no prefix
    for (qsizetype i = 0; i < name.size(); ++i) {
        const QChar c = name.at(i);
        const bool starts = i == begin && depth == 0;
        if (starts && name.mid(i).startsWith(QLatin1StringView("operator"))) {
            return name.mid(begin); // the rest is its name: operator<, operator()
        }
        if (c == u'<' || c == u'(' || c == u'{') {
            // Arguments begin with a bracket that is not the component itself, as in "(anonymous namespace)::f".
            if (depth == 0 && c == u'(' && i > begin && end == name.size()) {
                end = i;
            }
            ++depth;
        } else if (c == u'>' || c == u')' || c == u'}') {
            --depth;
        } else if (depth == 0 && c == u':' && name.mid(i, 2) == QLatin1StringView("::")) {
            begin = i + 2;
            end = name.size(); // the brackets were of the prefix
            ++i;
        }
    }
    return begin >= name.size() ? name : name.mid(begin, end - begin);
}

QString focusText(const Focus& focus) {
    if (focus.rank) {
        return QStringLiteral("rank %1").arg(rankText(*focus.rank));
    }
    if (focus.group.isEmpty()) {
        return QStringLiteral("all");
    }
    return QStringLiteral("ranks %1").arg(rankSetText(rankNumbers(focus.group)));
}

QVector<int> rankNumbers(const QVector<RankId>& ranks) {
    QVector<int> numbers;
    for (const RankId rank : ranks) {
        numbers << rank.value();
    }
    return numbers;
}

QString locationText(const SourceLocation& location, bool fullPath) {
    if (!location.known()) {
        return location.module.isEmpty() ? QString() : QStringLiteral("%1, no line").arg(location.module);
    }
    QString text = QStringLiteral("%1:%2").arg(fullPath ? location.file : QFileInfo(location.file).fileName()).arg(location.line);
    for (const int other : location.otherLines) {
        text += QStringLiteral(" or %1").arg(other);
    }
    return text;
}

bool isBetweenTries(const Timeline& timeline, const RankView& view) {
    const bool lives = view.phase == RankPhase::Stopped || view.phase == RankPhase::Running;
    const auto call = lives && view.place.inside && !view.insideMpi && !view.deadlocked
                          ? timeline.callAt(view.rank, view.place.event)
                          : std::nullopt;
    return call && timeline.call(*call).begin == view.place.event && view.why != StopWhy::MpiError &&
           trace::isPoll(trace::functionClass(timeline.details(view.rank, timeline.call(*call).beginDetails).function));
}

QString placeText(const Timeline& timeline, const RankView& view) {
    if (isBetweenTries(timeline, view)) {
        return QStringLiteral("after %1 (nothing yet)").arg(placeText(timeline, view.rank, view.place).section(u' ', 1));
    }
    if (view.untraced) {
        return QStringLiteral("no history");
    }
    return view.phase == RankPhase::NotStarted ? QStringLiteral("not started")
                                               : placeText(timeline, view.rank, view.place);
}

QString fullStateText(const RankView& view) {
    const QString state = stateText(view);
    const bool more = !view.detail.isEmpty() && !state.contains(view.detail);
    return withSilence(more ? QStringLiteral("%1: %2").arg(state, view.detail) : state, view);
}

QString shortCountText(std::uint64_t count, int digits) {
    QString text = QString::number(count);
    auto value = double(count);
    for (const char* unit = "kMGTPE"; value >= 999.5; ++unit) {
        value /= 1000;
        const double rounded = QString::number(value, 'g', digits).toDouble();
        const int whole = rounded >= 100 ? 3 : rounded >= 10 ? 2 : 1;
        text = QString::number(value, 'f', qMax(0, digits - whole)) + QLatin1Char(*unit);
    }
    return text;
}

QString eventCountText(EventIndex event) {
    return QLocale().toString(static_cast<qulonglong>(event.value()));
}

QString liveStateText(const RankView& view) {
    if (view.phase == RankPhase::Running && view.place.inside && (view.insideMpi || view.deadlocked) &&
        !view.callName.isEmpty()) {
        return withSilence((view.deadlocked ? QStringLiteral("deadlocked in %1") : QStringLiteral("in %1")).arg(view.callName), view);
    }
    if (view.phase == RankPhase::Running && view.place.event.value() == 0 && !view.untraced) {
        return withSilence(QStringLiteral("running, before MPI_Init"), view);
    }
    return fullStateText(view);
}

QString messageStateText(Uses<RecordingApi, MessageApi> session, const Message& message) {
    const QString held = message.state == MessageState::Unsent && message.post ? session.messages().heldFor(*message.post) : QString();
    return held.isEmpty() ? messageStateText(session.recording().timeline(), message) : held;
}

QString callPlaceText(Uses<RecordingApi> session, CallRef call) {
    const Timeline& timeline = session.recording().timeline();
    if (!hasCall(timeline, call)) {
        return QStringLiteral("rank %1").arg(rankText(call.rank));
    }
    const Call& data = timeline.call(call);
    QString text = QStringLiteral("rank %1 event %2 %3")
                       .arg(rankText(call.rank))
                       .arg(data.begin.value())
                       .arg(functionText(timeline, call));
    const QString where = locationText(session.recording().sourceOf(call));
    return where.isEmpty() ? text : text + QStringLiteral(" at ") + where;
}

QString openMessageText(Uses<RecordingApi> session, const Message& message) {
    const auto end = [](RankId rank) {
        return rank.value() < 0 ? QStringLiteral("any") : rankText(rank);
    };
    QString text = QStringLiteral("%1 -> %2  tag %3  %4")
                       .arg(end(message.sender), end(message.receiver),
                            message.tag == kAnyTag ? QStringLiteral("any") : QString::number(message.tag),
                            messageStateText(session.recording().timeline(), message));
    if (message.send) {
        text += QStringLiteral("  %1  from %2")
                    .arg(bytesText(message.bytes), callPlaceText(session, *message.send));
    }
    if (message.post) {
        text += QStringLiteral("  into %1").arg(callPlaceText(session, *message.post));
    }
    return text;
}

QString severityText(Severity severity) {
    switch (severity) {
    case Severity::Info:
        return QStringLiteral("info");
    case Severity::Warning:
        return QStringLiteral("warning");
    case Severity::Error:
        return QStringLiteral("error");
    }
    return {};
}

} // namespace stopline::app
