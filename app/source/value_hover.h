#pragma once

#include "app/source/source_editor.h"
#include "app/source/value_popup.h"
#include "app/widgets/look.h"
#include "replay/debugger/session/api/uses.h"

#include <QPointer>

namespace stopline::app {

/// Finds the variable or element under the pointer, in the file of the selected frame. It shows its value,
/// and names it in the context menu. It never calls a function of the program. SourceView creates it, and its
/// Qt parent owns it.
class ValueHover : public QObject {
  public:
    using Access = replay::Uses<replay::InspectorApi>;

    ValueHover(Access session, Look* look, SourceEditor* editor);

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    [[nodiscard]] bool showsSelectedFrame() const;
    /// Returns the variable with its subscripts, which may turn out to be a call. The result is empty if it
    /// has none.
    [[nodiscard]] QString elementAt(const QPoint& point) const;
    void read(const QString& expression, const ResultHandler<replay::EvaluatedValue>& handler);
    /// Shows the first of the expressions that has a value at the rank's place. `label` may say so.
    void showValue(QStringList expressions, const QString& label, const QPoint& globalPoint);
    /// Returns false unless the line shows an earlier iteration, which has assigned the expression.
    bool showEarlierValue(int line, const QString& expression, const QPoint& globalPoint);
    void openPopup(const QString& expression, const QString& value, const ValuePopup::Moment& moment,
                   const QPoint& globalPoint);
    void showMenuOfElement(const QPoint& point);

    Access m_session;
    Look* m_look;
    SourceEditor* m_editor;
    QPointer<ValuePopup> m_popup;
    quint64 m_moves = 0; ///< An answer that arrives after the pointer has moved is dropped.
};

} // namespace stopline::app
