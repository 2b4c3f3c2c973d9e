#pragma once

#include "app/widgets/look.h"
#include "replay/analyses/session/api/comparison_api.h"

#include <QDockWidget>
#include <QLabel>
#include <QLineEdit>
#include <QPushButton>
#include <QTabWidget>
#include <QTimer>
#include <QTreeWidget>

namespace stopline::app {

/// The differences from a recording of a good run. It compares when the job ends, and at stops while it is on
/// screen and has found no difference yet. InspectionPanels creates it, and its Qt parent owns it.
class ComparisonDock : public QDockWidget {
  public:
    using Access =
        replay::Uses<replay::ComparisonApi, replay::SearchApi, replay::RecordingApi, replay::ControlApi>;

    ComparisonDock(Access session, Look* look, QWidget* parent);

  protected:
    void showEvent(QShowEvent* event) override;

  private:
    /// Adds an entry for an option of compare::Options::set(). `browses` adds a button that chooses a file.
    QLineEdit* addEntry(QLayout* row, const QString& option, const QString& label, bool browses);
    /// Takes the options from the entries. Gives what is wrong with them, or an empty string.
    QString applyOptions();
    void compare();
    void compareIfDue();
    void goToSelected();
    void ignoreSelected();
    void showSelected();
    void reload();
    [[nodiscard]] const compare::Difference* selected() const;

    Access m_session;
    Look* m_look;
    QMap<QString, QLineEdit*> m_entries; ///< It is indexed by option.
    compare::Options m_shown;            ///< The options that the entries show.
    QPushButton* m_compare = new QPushButton(this);
    QPushButton* m_go = new QPushButton(this);
    QPushButton* m_ignore = new QPushButton(tr("Ignore this line"), this);
    QTreeWidget* m_list = new QTreeWidget(this);
    QLabel* m_details = new QLabel(this);
    QLabel* m_status = new QLabel(this);
    QTabWidget* m_pages = new QTabWidget(this);
    QTimer m_due;
};

} // namespace stopline::app
