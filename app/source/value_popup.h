#pragma once

#include "app/widgets/look.h"
#include "replay/debugger/session/api/uses.h"

#include <QFrame>
#include <QTreeWidget>

#include <functional>

namespace stopline::app {

/// The value under the pointer, as a tree with buttons. It deletes itself when the pointer goes elsewhere, a
/// key is pressed, or the frame changes. ValueHover creates it, and its Qt parent owns it.
class ValuePopup : public QFrame {
  public:
    using Access = replay::Uses<replay::InspectorApi>;

    /// Describes a line that shows another moment than the rank's place.
    struct Moment {
        QString text;
        /// Both are set if the value is of that moment, and not of the rank's place.
        std::function<void()> visit;
        std::function<void()> follow;
    };

    /// The expression belongs to the selected frame, and is known to call no function.
    ValuePopup(Access session, Look* look, const QString& expression, const QString& value,
               const Moment& moment, QWidget* parent);

    void showAt(const QPoint& globalPoint);
    void dismiss();

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    void addButtons(const QString& expression, const Moment& moment);
    void open(const QString& expression);
    void listParts(QTreeWidgetItem* item);
    void fitContents();

    Access m_session;
    Look* m_look;
    RankId m_rank;
    QTreeWidget* m_tree = new QTreeWidget(this);
    QString m_handle;
    QPoint m_anchor;
    TaskGroup m_listings;
};

} // namespace stopline::app
