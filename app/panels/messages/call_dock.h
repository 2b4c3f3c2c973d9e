// Details of the call selected in the diagram.
#pragma once

#include <QDockWidget>
#include <QTimer>
#include "replay/debugger/session/api/uses.h"

class QTextBrowser;

namespace stopline::app {

class Look;

class CallDock : public QDockWidget {
    Q_OBJECT
  public:
    using Access = replay::Uses<replay::RankApi, replay::RecordingApi, replay::MessageApi, replay::SearchApi, replay::RaceApi,
                                replay::FindingApi>;

    CallDock(Access session, Look* look, QWidget* parent = nullptr);
    [[nodiscard]] QString text() const; ///< without markup

  signals:
    void callShown(); ///< a link has been followed: the keys of the diagram are wanted next

  protected:
    void changeEvent(QEvent* event) override;

  private:
    void reload();
    void readStack();

    Access m_session;
    Look* m_look;
    QTextBrowser* m_view;
    replay::CallStack m_stack; ///< of the selected call
    QStringList m_counts;      ///< of its data, with their datatypes
    QTimer m_stackDue;
    TaskGroup m_requests;
};

} // namespace stopline::app
