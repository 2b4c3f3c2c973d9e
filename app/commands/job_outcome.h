#pragma once

#include <QJsonArray>
#include <QJsonObject>

namespace stopline::app {

/// The outcome that the Stopline of one job reports to the Stopline of `--each-job`.
struct JobOutcome {
    enum class State : std::uint8_t {
        Started,   ///< It has told nothing more, so it was killed.
        Unhandled, ///< The launcher has run without Stopline, or the check has failed.
        NoMpi,     ///< The job has ended well, and no rank has called MPI.
        Done,
    };
    State state = State::Started;
    QString command;
    int code = 0;
    QString recording; ///< It is empty if no recording is kept.
    QStringList messages;
    QString totals;     ///< The totals of the findings. Only a check sets this and `report`.
    QJsonObject report; ///< See replay::portableReport().

    [[nodiscard]] QJsonObject toJson() const {
        using namespace Qt::StringLiterals;
        return {{u"state"_s, int(state)},
                {u"command"_s, command},
                {u"code"_s, code},
                {u"recording"_s, recording},
                {u"messages"_s, QJsonArray::fromStringList(messages)},
                {u"totals"_s, totals},
                {u"report"_s, report}};
    }
    [[nodiscard]] static JobOutcome fromJson(const QJsonObject& json) {
        return {State(json[u"state"].toInt()),
                json[u"command"].toString(),
                json[u"code"].toInt(),
                json[u"recording"].toString(),
                json[u"messages"].toVariant().toStringList(),
                json[u"totals"].toString(),
                json[u"report"].toObject()};
    }
};

} // namespace stopline::app
