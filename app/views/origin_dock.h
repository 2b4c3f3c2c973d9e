#pragma once

#include "app/widgets/look.h"
#include "replay/session/api/uses.h"

#include <QDockWidget>
#include <QLabel>
#include <QLineEdit>
#include <QPushButton>
#include <QTreeWidget>

namespace stopline::app {

/// The chain of a value. A click on a link visits it, and one on an operand follows it.
class OriginDock : public QDockWidget {
  public:
    using Access = replay::Uses<replay::NoticeApi, replay::SearchApi, replay::OriginApi>;

    OriginDock(Access session, Look* look, QWidget* parent);
    /// On the shown rank.
    void trace(const QString& expression);

  private:
    void reload();
    void report(const Status& begun);

    Access m_session;
    Look* m_look;
    QLineEdit* m_entry = new QLineEdit(this);
    QPushButton* m_follow = new QPushButton(tr("Follow to the source"), this);
    QTreeWidget* m_links = new QTreeWidget(this);
    QTreeWidget* m_operands = new QTreeWidget(this);
    QLabel* m_notes = new QLabel(this);
};

} // namespace stopline::app
