#pragma once

#include <QString>

#include <functional>

class QPainter;
class QWidget;

namespace stopline::viewer {

/// Writes a picture with the size of `widget` in the format of the path's suffix: svg, pdf, png or another
/// image format of Qt. Returns the reason for a failure, which leaves an existing file unchanged.
[[nodiscard]] QString writePicture(const QString& path, const QWidget& widget,
                                   const std::function<void(QPainter&)>& paint);

} // namespace stopline::viewer
