/* Performs one stdio operation for each line of standard input, and answers with an empty line. Like most
   simulation codes, it ignores errors. */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>

static FILE* stream;

static void closeStream(void) {
    if (stream != NULL) {
        fclose(stream);
        stream = NULL;
    }
}

static void copyFile(const char* from, const char* to) {
    static char bytes[1 << 16];
    FILE* file = fopen(from, "r");
    if (file == NULL) {
        return;
    }
    const size_t count = fread(bytes, 1, sizeof bytes, file);
    fclose(file);
    file = fopen(to, "w");
    if (file != NULL) {
        fwrite(bytes, 1, count, file);
        fclose(file);
    }
}

static void perform(const char* verb, const char* first, const char* second) {
    if (strcmp(verb, "open") == 0) {
        closeStream();
        stream = fopen(first, second);
    } else if (strcmp(verb, "close") == 0) {
        closeStream();
    } else if (strcmp(verb, "buffer") == 0 && stream != NULL) {
        fprintf(stream, "%s\n", first);
    } else if (strcmp(verb, "write") == 0 && stream != NULL) {
        for (long i = strtol(second, NULL, 10); i > 0; --i) {
            fprintf(stream, "%s\n", first);
            fflush(stream);
        }
    } else if (strcmp(verb, "copy") == 0) {
        copyFile(first, second);
    } else if (strcmp(verb, "rename") == 0) {
        rename(first, second);
    } else if (strcmp(verb, "remove") == 0) {
        remove(first);
    } else if (strcmp(verb, "disk") == 0) {
        const struct rlimit limit = {strcmp(first, "full") == 0 ? 0 : RLIM_INFINITY, RLIM_INFINITY};
        setrlimit(RLIMIT_FSIZE, &limit);
    }
}

int main(void) {
    char words[3][32];
    signal(SIGXFSZ, SIG_IGN);
    while (scanf("%31s %31s %31s", words[0], words[1], words[2]) == 3) {
        perform(words[0], words[1], words[2]);
        puts("");
        fflush(stdout);
    }
    return 0;
}
