#include "app/views/whole_array_view.h"

#include "app/widgets/theme.h"

#include <QBoxLayout>
#include <QFormLayout>
#include <QHBoxLayout>
#include <QMenu>
#include <QToolButton>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

WholeArrayView::WholeArrayView(QWidget* parent) : QWidget(parent) {
    auto* form = new QFormLayout(this);
    form->setContentsMargins({});
    form->setVerticalSpacing(3);
    auto* row = new QHBoxLayout;
    const auto addField = [this, form](QLineEdit* field, const QString& name, const QString& label,
                                       const QString& help, const QString& hint) {
        field->setObjectName(name);
        field->setPlaceholderText(hint);
        field->setToolTip(help);
        form->addRow(label, field);
        connect(field, &QLineEdit::returnPressed, this, &WholeArrayView::requestChanged);
    };
    addField(m_grid, u"arrayGrid"_s, tr("Grid"),
             tr("The ranks along each subscript, such as 2x3. By default, the ghost cells and a "
                "Cartesian communicator decide."),
             tr("automatic"));
    addField(m_offsets, u"arrayOffsets"_s, tr("Offsets"),
             tr("The global subscripts of each rank's first cell that is no ghost, such as left, bottom"),
             tr("from the grid"));
    addField(m_ghosts, u"arrayGhosts"_s, tr("Ghost width"),
             tr("The cells to leave out on each side: one number, or one for each subscript. By default, "
                "the values decide."),
             tr("automatic"));
    m_plane->setObjectName(u"arrayPlane"_s);
    m_plane->setToolTip(tr("The subscript that is fixed"));
    m_plane->setSizeAdjustPolicy(QComboBox::AdjustToContents);
    m_depth->setRange(0, 0);
    m_depth->setObjectName(u"arrayDepth"_s);
    m_depth->setToolTip(tr("The value of the fixed subscript"));
    for (QWidget* control : QList<QWidget*>{m_plane, m_depth}) {
        row->addWidget(control);
        control->hide();
    }
    row->addWidget(buildOptions());
    row->addStretch();
    form->addRow(row);
    form->addRow(m_doubts);
    m_doubts->setObjectName(u"arrayDoubts"_s);
    m_doubts->setTextFormat(Qt::RichText);
    m_doubts->setWordWrap(true);
    m_doubts->setMargin(3);
    m_doubts->hide();

    m_due.setSingleShot(true);
    connect(&m_due, &QTimer::timeout, this, &WholeArrayView::scan);
    connect(m_depth, &QSpinBox::valueChanged, this, &WholeArrayView::startScan);
    connect(m_plane, &QComboBox::activated, this, [this] {
        limitDepth();
        startScan();
    });
}

QWidget* WholeArrayView::buildOptions() {
    auto* menu = new QMenu(this);
    const auto add = [menu](const QString& name, const QString& text, bool on) {
        QAction* action = menu->addAction(text);
        action->setObjectName(name);
        action->setCheckable(true);
        action->setChecked(on);
        return action;
    };
    const QAction* logarithmic = add(u"arrayLogarithmic"_s, tr("Logarithmic scale"), false);
    const QAction* keepsScale = add(u"arrayKeepsScale"_s, tr("One scale for all time steps"), false);
    const QAction* proportions = add(u"arrayProportions"_s, tr("True proportions"), true);
    const QAction* borders = add(u"arrayBorders"_s, tr("Borders of the ranks"), true);
    menu->addSeparator();
    m_transposed = add(u"arrayTransposed"_s, tr("Transpose the grid"), false);
    for (const QAction* action : {logarithmic, keepsScale, proportions, borders}) {
        connect(action, &QAction::toggled, this, [=, this] {
            m_picture->setOptions({logarithmic->isChecked(), proportions->isChecked(), borders->isChecked(),
                                   keepsScale->isChecked()});
        });
    }
    connect(m_transposed, &QAction::triggered, this, &WholeArrayView::requestChanged);
    auto* button = new QToolButton(this);
    button->setText(tr("Options"));
    button->setMenu(menu);
    button->setPopupMode(QToolButton::InstantPopup);
    return button;
}

PlacementRequest WholeArrayView::request() const {
    return {m_grid->text().trimmed(), m_offsets->text().trimmed(), m_ghosts->text().trimmed(),
            m_transposed->isChecked()};
}

void WholeArrayView::setRequest(const PlacementRequest& request) {
    m_grid->setText(request.grid);
    m_offsets->setText(request.offsets);
    m_ghosts->setText(request.ghosts);
    m_transposed->setChecked(request.transposed);
}

void WholeArrayView::forgetFound() {
    if (request() == std::exchange(m_found, {})) {
        setRequest(m_typed);
    }
    m_typed = {};
}

void WholeArrayView::setArray(WholeArrayPtr array, const std::optional<SelectedCell>& selected) {
    m_array = std::move(array);
    // The fields keep the layout for other iterations, whose values may not show it.
    if (m_array && m_array->found) {
        m_typed = request() == m_found ? m_typed : request();
        setRequest(m_found = *m_array->found);
    }
    const QString doubts = m_array ? m_array->doubts.join(u' ') : QString();
    m_doubts->setText(u"<span style='color: %1'>%2</span>"_s.arg(
        accent(Accent::Orange, isDark(palette())).name(), doubts.toHtmlEscaped()));
    m_doubts->setVisible(!doubts.isEmpty());
    const bool solid = m_array && m_array->dimensions == 3;
    m_plane->setVisible(solid);
    m_depth->setVisible(solid);
    if (solid) {
        const int chosen = std::max(0, m_plane->currentIndex());
        m_plane->clear();
        const QStringList names = m_array->fortran
                                      ? QStringList{u"(:,:,k)"_s, u"(:,k,:)"_s, u"(k,:,:)"_s}
                                      : QStringList{u"[k][:][:]"_s, u"[:][k][:]"_s, u"[:][:][k]"_s};
        for (int axis = 2; axis >= 0; --axis) {
            m_plane->addItem(names[2 - axis], axis);
        }
        m_plane->setCurrentIndex(chosen);
        limitDepth();
    }
    const std::optional<ArrayMark> mark = m_array && selected ? selected->markIn(*m_array) : std::nullopt;
    if (mark && solid) {
        const QSignalBlocker quiet(m_depth);
        m_depth->setValue(int(mark->point.at(std::size_t(m_plane->currentData().toInt()))));
    }
    m_picture->setMark(mark);
    startScan();
}

void WholeArrayView::limitDepth() {
    const QSignalBlocker quiet(m_depth);
    const auto axis = std::size_t(m_plane->currentData().toInt());
    const auto bounded = [](qint64 subscript) {
        return int(std::clamp<qint64>(subscript, INT_MIN, INT_MAX));
    };
    const std::pair before(m_depth->minimum(), m_depth->maximum());
    m_depth->setRange(bounded(m_array->origin.at(axis)),
                      bounded(m_array->origin.at(axis) + m_array->extent.at(axis) - 1));
    if (before != std::pair(m_depth->minimum(), m_depth->maximum())) {
        // The outer planes of each block are often ghosts.
        const ArrayBlock& block = m_array->blocks.at(m_array->blocks.size() / 2);
        m_depth->setValue(bounded(block.origin.at(axis) + block.extent.at(axis) / 2));
    }
}

void WholeArrayView::startScan() {
    m_scan.reset();
    if (!m_array) {
        m_picture->setScan(nullptr);
        return;
    }
    m_scan = std::make_shared<ArrayScan>(
        m_array, m_array->dimensions == 3
                     ? ArrayScan::Plane{std::size_t(m_plane->currentData().toInt()), m_depth->value()}
                     : ArrayScan::Plane{});
    scan();
}

void WholeArrayView::scan() {
    if (!m_scan) {
        return;
    }
    if (!m_scan->advance(Deadline::slice())) {
        emit described(tr("Drawing… %1%").arg(int(m_scan->progress() * 10) * 10));
        m_due.start();
        return;
    }
    const QString plane = m_array->dimensions == 3 ? tr("; plane k = %1").arg(m_depth->value()) : QString();
    const QString text = u"%1, %2%3: %4."_s.arg(m_array->shapeText(m_array->origin, m_array->extent),
                                                m_array->placement, plane, m_scan->statisticsText());
    m_picture->setScan(std::exchange(m_scan, nullptr));
    emit described(text);
}

} // namespace stopline::app
