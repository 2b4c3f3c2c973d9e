#pragma once

#include "app/views/array_picture.h"
#include "app/views/selected_cell.h"
#include "replay/debugger/session/inspect/array_placement.h"

#include <QComboBox>
#include <QLabel>
#include <QLineEdit>
#include <QSpinBox>
#include <QTimer>

namespace stopline::app {

/// The controls for the placement, the plane and the colours of a distributed array. The owner places
/// picture(). ArrayDock creates it, and its Qt parent owns it.
class WholeArrayView : public QWidget {
    Q_OBJECT
  public:
    explicit WholeArrayView(QWidget* parent);

    [[nodiscard]] replay::PlacementRequest request() const;
    void setRequest(const replay::PlacementRequest& request);
    /// Clears the fields that the values of another array have filled in.
    void forgetFound();
    /// Null clears the picture.
    void setArray(replay::WholeArrayPtr array, const std::optional<SelectedCell>& selected = {});
    [[nodiscard]] ArrayPicture* picture() const { return m_picture; }

  signals:
    void requestChanged();
    /// The text is the progress, or the statistics of the plane.
    void described(const QString& text);

  private:
    [[nodiscard]] QWidget* buildOptions();
    void limitDepth();
    void startScan();
    void scan();

    QLineEdit* m_grid = new QLineEdit(this);
    QLineEdit* m_offsets = new QLineEdit(this);
    QLineEdit* m_ghosts = new QLineEdit(this);
    QAction* m_transposed = nullptr;
    QComboBox* m_plane = new QComboBox(this); ///< Its data is the fixed axis.
    QSpinBox* m_depth = new QSpinBox(this);
    ArrayPicture* m_picture = new ArrayPicture(this);
    QLabel* m_doubts = new QLabel(this);
    replay::PlacementRequest m_typed; ///< The request as it was before the values filled in the fields.
    replay::PlacementRequest m_found;
    replay::WholeArrayPtr m_array;
    std::shared_ptr<replay::ArrayScan> m_scan; ///< The scan that is under way.
    QTimer m_due;
};

} // namespace stopline::app
