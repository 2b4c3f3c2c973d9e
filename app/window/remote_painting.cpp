// Sends only changed pixels to an X server without shared memory, as through `ssh -X`.
//
// There, Qt uploads every repainted rectangle into a pixmap, and copies from the pixmap to the window. One
// command repaints the large panels several times, although few of their pixels change. Qt has no hook for
// the upload, so the program exports the four functions of libxcb with which Qt changes such a pixmap; see
// exports.list. A server never discards a pixmap's contents, so covering the window changes nothing here.
#include "app/window/sent_pixels.h"

#include <cstdint>
#include <dlfcn.h>
#include <map>
#include <mutex>

struct xcb_connection_t;

struct XcbCookie {
    unsigned sequence;
};

namespace {

using stopline::app::SentPixels;

struct ServerPixmaps {
    std::mutex mutex;
    std::map<std::pair<xcb_connection_t*, std::uint32_t>, SentPixels> byId;
};

/// Never destroyed, because libraries free their pixmaps during the exit.
ServerPixmaps& serverPixmaps() {
    static auto* const pixmaps = new ServerPixmaps;
    return *pixmaps;
}

template <typename Function>
Function* inLibxcb(Function* /*ours*/, const char* name) {
    return reinterpret_cast<Function*>(::dlsym(::dlopen("libxcb.so.1", RTLD_LAZY), name));
}

} // namespace

#pragma GCC visibility push(default)

extern "C" XcbCookie xcb_create_pixmap(xcb_connection_t* connection, std::uint8_t depth, std::uint32_t pixmap,
                                       std::uint32_t drawable, std::uint16_t width, std::uint16_t height) {
    static const auto original = inLibxcb(xcb_create_pixmap, "xcb_create_pixmap");
    auto& [mutex, pixmaps] = serverPixmaps();
    const std::scoped_lock lock(mutex);
    pixmaps.insert_or_assign({connection, pixmap}, SentPixels(QSize(width, height)));
    return original(connection, depth, pixmap, drawable, width, height);
}

extern "C" XcbCookie xcb_free_pixmap(xcb_connection_t* connection, std::uint32_t pixmap) {
    static const auto original = inLibxcb(xcb_free_pixmap, "xcb_free_pixmap");
    auto& [mutex, pixmaps] = serverPixmaps();
    const std::scoped_lock lock(mutex);
    pixmaps.erase({connection, pixmap});
    return original(connection, pixmap);
}

/// Qt also scrolls with this.
extern "C" XcbCookie xcb_copy_area(xcb_connection_t* connection, std::uint32_t source, std::uint32_t target,
                                   std::uint32_t context, std::int16_t sourceX, std::int16_t sourceY,
                                   std::int16_t x, std::int16_t y, std::uint16_t width,
                                   std::uint16_t height) {
    static const auto original = inLibxcb(xcb_copy_area, "xcb_copy_area");
    auto& [mutex, pixmaps] = serverPixmaps();
    const std::scoped_lock lock(mutex);
    if (const auto found = pixmaps.find({connection, target}); found != pixmaps.end()) {
        found->second.forget(QRect(x, y, width, height));
    }
    return original(connection, source, target, context, sourceX, sourceY, x, y, width, height);
}

extern "C" XcbCookie xcb_put_image(xcb_connection_t* connection, std::uint8_t format, std::uint32_t target,
                                   std::uint32_t context, std::uint16_t width, std::uint16_t height,
                                   std::int16_t x, std::int16_t y, std::uint8_t leftPad, std::uint8_t depth,
                                   std::uint32_t length, const std::uint8_t* data) {
    constexpr std::uint8_t kZPixmap = 2;
    constexpr int kLeastWidth =
        4; // narrower rows of smaller pixels can have the same length, by their padding
    static const auto original = inLibxcb(xcb_put_image, "xcb_put_image");
    auto& [mutex, pixmaps] = serverPixmaps();
    const std::scoped_lock lock(mutex);
    const auto found = pixmaps.find({connection, target});
    const bool isComparable =
        format == kZPixmap && width >= kLeastWidth && length == SentPixels::kPixelBytes * width * height;
    if (found == pixmaps.end() || !isComparable) {
        if (found != pixmaps.end()) {
            found->second.forget(QRect(x, y, width, height));
        }
        return original(connection, format, target, context, width, height, x, y, leftPad, depth, length,
                        data);
    }
    const QImage image(data, width, height, SentPixels::kFormat);
    XcbCookie cookie{};
    for (const QRect& part : found->second.update(image, QPoint(x, y))) {
        const QImage pixels = image.copy(part);
        cookie =
            original(connection, format, target, context, std::uint16_t(part.width()),
                     std::uint16_t(part.height()), std::int16_t(x + part.x()), std::int16_t(y + part.y()),
                     leftPad, depth, std::uint32_t(pixels.sizeInBytes()), pixels.constBits());
    }
    return cookie;
}

#pragma GCC visibility pop
