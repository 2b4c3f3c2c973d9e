// Variables of the selected frame of the shown rank, with expressions evaluated in place.
#pragma once

#ifndef Q_MOC_RUN // moc stumbles over what <compare> includes, and needs none of it
#include "tracelib/format/types.h"
#include "replay/debugger/session/api/uses.h"
#include "app/panels/frames/line_names.h"
#endif

#include <QDockWidget>
#include <QHash>
#include <QSet>
#include <QTimer>

class QLineEdit;
class QModelIndex;
class QTreeView;

class QPushButton;

namespace stopline::app {

class LastValuesButton;
class Look;
class NoteView;
class VariablesModel;

/// Watched expressions are those of the program and remembered in the settings with it. What has been opened in a function is opened again whenever
/// that function is looked at, on any rank.
class VariablesDock : public QDockWidget {
    Q_OBJECT
  public:
    using Access = replay::Uses<replay::NoticeApi, replay::RankApi, replay::BreakpointApi, replay::InspectorApi, replay::PastValuesApi, replay::MemoryApi>;

    VariablesDock(Access session, Look* look, QWidget* parent = nullptr);
    /// The file that is run, whose watched expressions are shown from now on; empty: none is, and none are kept.
    void setProgram(const QString& path);
    [[nodiscard]] VariablesModel* model() const { return m_model; }
    [[nodiscard]] QTreeView* view() const;
    [[nodiscard]] bool reading() const { return m_reading; }

  private:
    void reload();
    void clearValues();
    void applyFilter();
    void filterRows(const QModelIndex& parent, int first, int last);
    void assign(const QString& expression, const QString& value);
    void await();
    void answered(const QString& note = {});
    void evaluateWatches();
    /// Goes on in the callers while the expression means nothing in the frame.
    void evaluateWatch(const QString& expression, int level);
    void update(RankId rank);
    void open(quint64 row, const QString& expression);
    void list(quint64 row, const QString& handle, int from, int to);
    void reopen(const QModelIndex& parent, int first, int last);
    void followChoice(const QModelIndex& index);

    Access m_session;
    Look* m_look;
    VariablesModel* m_model;
    NoteView* m_view;
    LastValuesButton* m_lastValues;
    QPushButton* m_debugBuild;
    QLineEdit* m_filter;
    LineNames m_lineNames;
    QString m_program;
    bool m_reading = false;
    QHash<QString, QString> m_watchHomes;      ///< by expression: the function in which it first had a value
    QTimer m_patience;                         ///< runs while values are awaited; then the panel says so
    QString m_scope;                           ///< rank and frame whose values are on show; empty: none are
    RankId m_rank{-1};                         ///< whose values the model holds
    QString m_function;                        ///< what m_opened is about at the moment
    QHash<QString, QSet<QString>> m_opened;    ///< paths of opened rows by function
    TaskGroup m_reads;                         ///< of the frame on show; a reload cancels them
    TaskGroup m_requests;                      ///< assignments, and the values that the user opens
};

} // namespace stopline::app
