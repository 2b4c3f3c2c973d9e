/* For comparisons with a plain run. */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Takes 64 MiB from the heap and frees them. Returns the anonymous memory that is then resident. */
static long resident_kibibytes(void) {
    enum { BLOCKS = 1024, BLOCK_BYTES = 65536 };
    char* volatile blocks[BLOCKS];
    char status[8192] = "";
    for (int i = 0; i < BLOCKS; ++i) {
        blocks[i] = memset(malloc(BLOCK_BYTES), 1, BLOCK_BYTES);
    }
    for (int i = 0; i < BLOCKS; ++i) {
        free(blocks[i]);
    }
    const int file = open("/proc/self/status", O_RDONLY);
    const char* field = read(file, status, sizeof status - 1) > 0 ? strstr(status, "RssAnon:") : NULL;
    close(file);
    return field != NULL ? atol(strchr(field, ':') + 1) : -1;
}

/* How far the heap can grow, up to 4 GiB. Beyond an obstacle, malloc maps memory that it never returns. */
static long heap_room_mebibytes(void) {
    long room = 0;
    while (room < 4096 && sbrk(16 << 20) != (void*)-1) {
        room += 16;
    }
    sbrk(-(room << 20));
    return room;
}

static void print_memory(void) {
    const long room = heap_room_mebibytes();
    printf("heap room %ld MiB, resident %ld KiB\n", room, resident_kibibytes());
}
