#pragma once

#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/session/inspect/array_data.h"
#include "replay/debugger/session/inspect/bare_pointer.h"
#include "replay/debugger/session/inspect/rank_values.h"

#include <QObject>

#include <QMap>
#include <deque>
#include <vector>

namespace stopline::replay {

class InspectorApi;

/// Copies an array out of stopped ranks, a few milliseconds at a time. The verb or panel that wants the array
/// owns the reader, and deleting it cancels the copy. The InspectorApi must outlive it.
class ArrayReader : public QObject {
    Q_OBJECT
  public:
    /// Expressions that replace the common one on some ranks.
    using OwnSlices = QMap<RankId, QString>;

    /// `function` selects each rank's frame, as for evaluateAcross().
    ArrayReader(InspectorApi& inspector, const QVector<RankId>& ranks, const QString& function,
                const QString& expression, const OwnSlices& own = {});

    [[nodiscard]] bool done() const { return m_done; }
    [[nodiscard]] const Arrays& arrays() const { return m_arrays; }
    /// The ranks that have no array, with the reason.
    [[nodiscard]] QStringList problems() const { return answerLines(groupAnswers(m_problems)); }
    /// The ranks whose arrays may lack a store, with the reason.
    [[nodiscard]] QStringList doubts() const { return answerLines(groupAnswers(m_doubts)); }
    [[nodiscard]] QString doubtAbout(RankId rank) const;
    /// The ranks whose only problem is a pointer without a range.
    [[nodiscard]] const std::vector<BarePointer>& barePointers() const { return m_barePointers; }

  signals:
    void progressed(int percent);
    void finished();

  private:
    struct Source {
        std::shared_ptr<ArrayData> data;
        qint64 pid = 0; ///< It is 0 if only gdb can read the memory, as on another host or in a core file.
    };
    using Descriptions = std::map<RankId, Result<QJsonValue>>;
    Task<> describe(QVector<RankId> ranks, QString function, QString expression, OwnSlices own);
    void plan(const Descriptions& descriptions);
    void readWindow();
    void takeWindow(quint64 address, const Result<QByteArray>& bytes);

    InspectorApi& m_inspector;
    std::deque<Source> m_sources;
    Arrays m_arrays;
    QVector<RankAnswer> m_problems;
    QVector<RankAnswer> m_doubts;
    std::vector<BarePointer> m_barePointers;
    qint64 m_totalBytes = 0;
    qint64 m_readBytes = 0;
    bool m_done = false;
    TaskGroup m_requests;
};

} // namespace stopline::replay
