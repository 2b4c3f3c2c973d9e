#pragma once

#include "app/widgets/look.h"
#include "replay/analyses/comparison/sections/section_report.h"

#include <QComboBox>
#include <QLabel>
#include <QLineEdit>
#include <QPushButton>
#include <QTreeWidget>

namespace stopline::app {

/// The page of the Comparison panel that compares an array section. ComparisonDock creates it, and its Qt
/// parent owns it.
class SectionView : public QWidget {
  public:
    using Access = replay::Uses<replay::ComparisonApi, replay::SearchApi, replay::ControlApi>;

    /// `applyOptions` takes the panel's options, and gives what is wrong with them or an empty string.
    SectionView(Access session, Look* look, std::function<QString()> applyOptions, QWidget* parent);

  private:
    void start();
    void followSelected();
    void reload();

    Access m_session;
    Look* m_look;
    std::function<QString()> m_applyOptions;
    compare::SectionQuery m_shown; ///< The query that the entries show.
    QStringList m_listed;          ///< The lines of the report that is shown.
    QLineEdit* m_section = new QLineEdit(this);
    QLineEdit* m_line = new QLineEdit(this);
    QComboBox* m_grouping = new QComboBox(this);
    QPushButton* m_start = new QPushButton(this);
    QPushButton* m_follow = new QPushButton(tr("Follow this element"), this);
    QTreeWidget* m_list = new QTreeWidget(this);
    QLabel* m_details = new QLabel(this);
};

} // namespace stopline::app
